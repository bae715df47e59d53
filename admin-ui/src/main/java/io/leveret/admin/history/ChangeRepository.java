package io.leveret.admin.history;

import io.leveret.model.timeline.Topics;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.NativeQuery;
import org.springframework.transaction.annotation.Transactional;

/**
 * Repository for history rows, which hold changes and cluster events. All queries are native SQL, because the first
 * derived or JPQL query would load Hibernate's query parser, which takes several MiB.
 */
interface ChangeRepository extends JpaRepository<Change, Long> {
    /** Returns the rows that sort after the given one, newest first. */
    @NativeQuery("select * from change_made where listed_at <= :listedAt and (listed_at < :listedAt or id < :id) and"
            + RowFilter.SQL + " order by listed_at desc, id desc fetch first :count rows only")
    List<Change> findOlder(Instant listedAt, long id, RowFilter filter, int count);

    @NativeQuery("select * from change_made where topic is not distinct from :topic"
            + " order by topic, listed_at desc fetch first :count rows only")
    List<Change> findNewest(@Nullable String topic, int count);

    /** Returns the kind, the vhost and the number of the traffic rows that are listed in a period. */
    @NativeQuery("select kind, vhost, count(*) from change_made where topic = 'traffic'"
            + " and listed_at >= :start and listed_at < :end and" + RowFilter.SQL + " group by kind, vhost")
    List<Object[]> countTraffic(Instant start, Instant end, RowFilter filter);

    @NativeQuery("select * from change_made where kind = :kind and vhost = :vhost and name = :name"
            + " and verb in ('save', 'delete') and outcome = 'DONE'"
            + " order by listed_at desc, id desc fetch first 1 rows only")
    Optional<Change> findLastSaveOrDeletion(String kind, String vhost, String name);

    /** Returns a queue's latest purges and deletions, except those that are known to have dropped nothing. */
    @NativeQuery("select * from change_made where kind = 'queue' and vhost = :vhost and name = :name"
            + " and verb in ('purge', 'delete') and outcome = 'DONE' and reason not like '0 %'"
            + " order by listed_at desc, id desc fetch first :count rows only")
    List<Change> findRemovals(String vhost, String name, int count);

    @NativeQuery("select count(*) from change_made where topic = :topic")
    long countByTopic(String topic);

    @NativeQuery("select * from change_made where entry_id = :entryId")
    Optional<Change> findByEntryId(String entryId);

    @NativeQuery("select * from change_made where entry_id in (:entryIds)")
    List<Change> findByEntryIdIn(Collection<String> entryIds);

    /** Returns the rows that release 1.0.0 wrote in a period. */
    @NativeQuery("select * from change_made where entry_id is null and made_at between :start and :end order by id")
    List<Change> findLegacyRows(Instant start, Instant end);

    /** Returns the ids of a topic's rows beyond {@code kept}, as {@link Topics#PROTECTED_REPEATS} ranks them. */
    @NativeQuery("select id from (select id, listed_at, row_number() over"
            + " (partition by verb, kind, user_name"
            + " order by greatest(object_rank, :protectedRepeats), listed_at desc) as action_rank"
            + " from (select id, listed_at, verb, kind, user_name, row_number() over"
            + " (partition by verb, kind, user_name, vhost, name order by listed_at desc) as object_rank"
            + " from change_made where topic = :topic) as by_object) as by_action"
            + " order by greatest(action_rank, :protectedRepeats), listed_at desc offset :kept rows")
    List<Long> findExcess(String topic, int kept, int protectedRepeats);

    @Modifying
    @Transactional
    @NativeQuery("delete from change_made where id in (:ids)")
    void deleteRows(List<Long> ids);
}
