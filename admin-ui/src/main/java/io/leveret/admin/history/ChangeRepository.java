package io.leveret.admin.history;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.NativeQuery;
import org.springframework.transaction.annotation.Transactional;

/** Repository for history rows, which hold changes and cluster events. */
interface ChangeRepository extends JpaRepository<Change, Long> {
    /** Returns the rows that sort after the given one, newest first. An empty kind or name matches all. */
    @NativeQuery("select * from change_made where listed_at <= :listedAt and (listed_at < :listedAt or id < :id)"
            + " and (:kind = '' or kind = :kind) and (:name = '' or name = :name)"
            + " and (topic is null or topic <> :omittedTopic)"
            + " order by listed_at desc, id desc fetch first :count rows only")
    List<Change> findOlder(Instant listedAt, long id, String kind, String name, String omittedTopic, int count);

    Optional<Change> findFirstByKindAndVhostAndNameAndVerbInAndOutcomeOrderByListedAtDescIdDesc(
            String kind, String vhost, String name, Collection<String> verbs, Change.Outcome outcome);

    long countByTopic(String topic);

    Optional<Change> findByEntryId(String entryId);

    List<Change> findByEntryIdIn(Collection<String> entryIds);

    List<Change> findByEntryIdIsNullAndMadeAtBetweenOrderById(Instant from, Instant to);

    /**
     * Reduces a topic to {@code kept} rows. Like a node, it first deletes the repeats of the most frequent actions. See
     * {@link StatisticsRepository} for why this is native SQL.
     */
    @Modifying
    @Transactional
    @NativeQuery("delete from change_made where id in (select id from (select id, listed_at, row_number() over"
            + " (partition by verb, kind, vhost, name, user_name order by listed_at desc) as repeat_number"
            + " from change_made where topic = :topic) as numbered"
            + " order by greatest(repeat_number, :protectedRepeats), listed_at desc offset :kept rows)")
    void prune(String topic, int kept, int protectedRepeats);
}
