package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.group.Topics;
import io.weirlog.coordinator.queue.message.JobList;
import io.weirlog.coordinator.queue.message.JobList.Job;
import io.weirlog.coordinator.queue.message.JobList.Place;
import io.weirlog.coordinator.queue.message.JobList.State;
import java.util.ArrayList;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Lists the first unfinished jobs of one partition. Its slots and pages interleave, so all offer their jobs, and the
/// lowest offsets stay.
final class JobListing {
    private final Source source;
    private final Place from;
    private final JobList.Query query;
    private final int jobsMax;
    private final NavigableMap<Long, Job> found = new TreeMap<>();

    private JobListing(Source source, Place from, JobList.Query query, int jobsMax) {
        this.source = source;
        this.from = from;
        this.query = query;
        this.jobsMax = jobsMax;
    }

    static JobList list(WorkQueue queue, JobList.Query query, Topics topics) {
        var sources = new TreeMap<Place, Source>(Place.ORDER);
        var letterOffsets = new TreeMap<Integer, Long>();
        var kickedLetters = new ArrayList<Place>();
        for (var source : queue.sources()) {
            var topic = Descriptions.topicOf(source.partition(), topics);
            int partition = source.partition().partition();
            // Until the start is resolved, the cursor's position means nothing.
            if (query.topics().contains(topic) && source.cursor().unresolved().isEmpty()) {
                boolean resumes = topic.equals(query.from().topic())
                        && partition == query.from().partition();
                sources.put(resumes ? query.from() : new Place(topic, partition, 0), source);
                if (source.ofDeadTopic()) {
                    letterOffsets.put(partition, LetterScan.firstUnkicked(source));
                    source.singles().forEach(offset -> kickedLetters.add(new Place(topic, partition, offset)));
                }
            }
        }
        var jobs = new ArrayList<Job>();
        sources.tailMap(query.from()).forEach((from, source) -> {
            if (jobs.size() < query.jobsMax()) {
                var listing = new JobListing(source, from, query, query.jobsMax() - jobs.size());
                listing.addSlots();
                listing.addPages();
                listing.addUnread();
                jobs.addAll(listing.found.values());
            }
        });
        return new JobList(jobs, letterOffsets, kickedLetters);
    }

    private void addSlots() {
        for (var open : source.slots(from.offset(), Long.MAX_VALUE)) {
            add(open.start(), open.end(), like(open.slot(), source.isReady(open)));
        }
    }

    private void addPages() {
        for (var parked : source.pages().between(from.offset(), Long.MAX_VALUE)) {
            var first = like(parked.first(), source.pages().isReady(parked));
            add(parked.start(), parked.start() + 1, first);
            // Jobs with one key become ready one at a time.
            var others = parked.hasKey() ? like(parked.first(), false) : first;
            if (query.states().contains(others.state()) && fits(parked.start())) {
                var rest = parked.offsets().slice(Math.max(from.offset(), parked.start() + 1), Long.MAX_VALUE);
                while (rest.count() > 0 && fits(rest.first())) {
                    long end = rest.first() + rest.firstRunLength();
                    add(rest.first(), end, others);
                    rest = rest.slice(end, Long.MAX_VALUE);
                }
            }
        }
    }

    private void addUnread() {
        var unread = new Job(from, State.READY, 0, "", OptionalLong.empty());
        long limit = source.ofDeadTopic() ? source.cursor().kick().end() : Long.MAX_VALUE;
        var ahead = source.lookahead();
        for (var run : ahead.runs()) {
            add(
                    Math.max(source.offset(), run.start().value()),
                    Math.min(limit, run.end().value()),
                    unread);
        }
        long unexamined = Math.max(source.offset(), ahead.next());
        long end = Math.min(limit, unexamined + ahead.recordsAfter(unexamined));
        for (long single : source.singles()) {
            add(unexamined, Math.min(end, single), unread);
            unexamined = Math.max(unexamined, single + 1);
        }
        add(unexamined, end, unread);
    }

    private Job like(Slot slot, boolean isReady) {
        var state = switch (slot.state()) {
            case Slot.Ready _ -> isReady ? State.READY : State.BLOCKED;
            case Slot.Leased _ -> State.LEASED;
            case Slot.Waiting _ -> State.WAITING;
            case Slot.Pending _ -> State.PENDING;
        };
        if (slot.death().isPresent()) {
            return new Job(from, State.DYING, slot.attempts(), "", OptionalLong.empty());
        }
        return new Job(
                from,
                state,
                slot.attempts(),
                slot.isHeld() ? slot.lease().orElseThrow().holder() : "",
                slot.state() instanceof Slot.Waiting(var due, var _) ? OptionalLong.of(due) : OptionalLong.empty());
    }

    private boolean fits(long offset) {
        return found.size() < jobsMax || offset < found.lastKey();
    }

    /// @param like has the state of all these jobs
    private void add(long start, long end, Job like) {
        if (!query.states().contains(like.state())) {
            return;
        }
        for (long offset = Math.max(start, from.offset()); offset < end && fits(offset); offset++) {
            if (!source.cursor().marks().dropped().contains(offset)) {
                var place = new Place(from.topic(), from.partition(), offset);
                found.put(offset, new Job(place, like.state(), like.attempts(), like.holder(), like.dueWallMillis()));
                if (found.size() > jobsMax) {
                    found.pollLastEntry();
                }
            }
        }
    }
}
