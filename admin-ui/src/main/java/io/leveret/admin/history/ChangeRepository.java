package io.leveret.admin.history;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.springframework.data.domain.Pageable;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.NativeQuery;
import org.springframework.transaction.annotation.Transactional;

/** Repository for history rows, which hold changes and cluster events. */
interface ChangeRepository extends JpaRepository<Change, Long> {
    List<Change> findAllBy(Pageable page);

    List<Change> findByKind(String kind, Pageable page);

    List<Change> findByKindAndVhostAndName(String kind, String vhost, String name, Pageable page);

    Optional<Change> findByEntryId(String entryId);

    List<Change> findByEntryIdIn(Collection<String> entryIds);

    List<Change> findByEntryIdIsNullAndMadeAtBetweenOrderById(Instant from, Instant to);

    /** Deletes all but the newest rows of a topic. See {@link StatisticsRepository} for why this is native SQL. */
    @Modifying
    @Transactional
    @NativeQuery("delete from change_made where topic = :topic and listed_at <= (select listed_at from change_made"
            + " where topic = :topic order by listed_at desc offset :kept rows fetch first 1 row only)")
    void keepNewest(String topic, int kept);
}
