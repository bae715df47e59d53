package io.leveret.admin.history;

import java.time.Instant;
import java.util.List;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.NativeQuery;
import org.springframework.transaction.annotation.Transactional;

interface StatisticsRepository extends JpaRepository<StatisticsSample, Long> {
    List<StatisticsSample> findByTakenAtAfterOrderByTakenAt(Instant from);

    /** Deletes old samples. Uses native SQL, because JPQL would make Spring load a parser of 500 classes. */
    @Modifying
    @Transactional
    @NativeQuery("delete from statistics_sample where taken_at < :before")
    void deleteOlderThan(Instant before);
}
