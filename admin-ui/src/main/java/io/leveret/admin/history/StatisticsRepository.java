package io.leveret.admin.history;

import java.time.Instant;
import java.util.List;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.NativeQuery;
import org.springframework.transaction.annotation.Transactional;

/** Repository for the samples of the charts. See {@link ChangeRepository} for why its queries are native SQL. */
interface StatisticsRepository extends JpaRepository<StatisticsSample, Long> {
    @NativeQuery("select * from statistics_sample where taken_at > :start order by taken_at")
    List<StatisticsSample> findByTakenAtAfterOrderByTakenAt(Instant start);

    @Modifying
    @Transactional
    @NativeQuery("delete from statistics_sample where taken_at < :before")
    void deleteOlderThan(Instant before);
}
