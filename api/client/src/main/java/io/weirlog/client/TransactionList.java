package io.weirlog.client;

import java.util.List;

/// @param transactions in the order of their ids
/// @param missing the errors of unreachable coordinators, whose transactional ids are not listed
public record TransactionList(List<TransactionListing> transactions, List<WeirlogException> missing) {
    public TransactionList {
        transactions = List.copyOf(transactions);
        missing = List.copyOf(missing);
    }
}
