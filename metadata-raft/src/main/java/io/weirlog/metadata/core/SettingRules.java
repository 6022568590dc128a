package io.weirlog.metadata.core;

import io.weirlog.metadata.command.MetadataCommand.AlterSettings;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.image.SettingImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Stores the run-time node settings. The rules bound their size and leave their meaning to the nodes, so that voters
/// of all versions decide alike. Only [SafeDefaults] and [TrashRules] interpret some. Removing values is never
/// refused.
public final class SettingRules {
    /// The maximum length of a key or a value.
    public static final int TEXT_CHARS_MAX = 300;

    static final int BYTES_MAX = 1 << 20;
    private static final int OVERHEAD_BYTES = 64;

    private SettingRules() {}

    static Decision alter(MetadataState state, AlterSettings command) {
        var before = state.settings();
        var after = altered(before, command);
        if (!command.set().isEmpty()) {
            var unknown = command.node().filter(node -> !state.isRegistered(node));
            if (unknown.isPresent()) {
                return Decision.reject(RejectReason.BROKER_NOT_FOUND, "there is no node " + unknown.get());
            }
            var problem = problem(command, after);
            if (problem.isPresent()) {
                return Decision.reject(RejectReason.INVALID_CONFIG, problem.get());
            }
        }
        var change = new MetadataEvent.SettingsChanged(without(before, after), without(after, before));
        var events = new ArrayList<MetadataEvent>(after.equals(before) ? List.of() : List.of(change));
        events.addAll(SafeDefaults.changes(state, state.evolve(change), command));
        return new Decision(events, new MetadataReply.Done(state.index()));
    }

    private static Optional<String> problem(AlterSettings command, List<SettingImage> after) {
        for (var entry : command.set().entrySet()) {
            if (!isStorable(entry.getKey()) || !isStorable(entry.getValue())) {
                return Optional.of("keys and values have at most " + TEXT_CHARS_MAX + " printable ASCII characters");
            }
            if (command.unset().contains(entry.getKey())) {
                return Optional.of(entry.getKey() + ": either set or unset, not both");
            }
        }
        long bytes = after.stream()
                .mapToLong(one ->
                        (long) OVERHEAD_BYTES + one.key().length() + one.value().length())
                .sum();
        return bytes > BYTES_MAX
                ? Optional.of("the stored settings would exceed " + BYTES_MAX + " bytes: unset others first")
                : Optional.empty();
    }

    private static boolean isStorable(String text) {
        return text.length() <= TEXT_CHARS_MAX && text.chars().allMatch(c -> c >= ' ' && c <= '~');
    }

    /// Returns the settings after a command, without validating it.
    public static List<SettingImage> altered(List<SettingImage> before, AlterSettings command) {
        var kept = before.stream().filter(one -> !one.isExpired(command.nowMillis()) && !isReplaced(one, command));
        var added = command.set().entrySet().stream()
                .map(entry ->
                        new SettingImage(command.node(), entry.getKey(), entry.getValue(), command.expiryMillis()));
        return Stream.concat(kept, added).sorted(SettingImage.ORDER).toList();
    }

    /// A permanent value also replaces a temporary one, which would otherwise hide it.
    private static boolean isReplaced(SettingImage stored, AlterSettings command) {
        boolean isSet = command.set().containsKey(stored.key())
                && (stored.isTemporary() || command.expiryMillis().isEmpty());
        return stored.node().equals(command.node()) && (isSet || command.unset().contains(stored.key()));
    }

    static List<SettingImage> evolved(List<SettingImage> before, MetadataEvent.SettingsChanged change) {
        return Stream.concat(without(before, change.removed()).stream(), change.added().stream())
                .sorted(SettingImage.ORDER)
                .toList();
    }

    private static List<SettingImage> without(List<SettingImage> settings, List<SettingImage> others) {
        var excluded = Set.copyOf(others);
        return settings.stream().filter(one -> !excluded.contains(one)).toList();
    }
}
