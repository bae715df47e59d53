package io.leveret.admin.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import javax.sql.DataSource;
import org.awaitility.Awaitility;
import org.h2.store.fs.FilePath;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.ConfigDataApplicationContextInitializer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The database of the history, as the application configures it, on a disk that is full for a while. */
class FullDiskTest {
    @TempDir
    Path directory;

    @AfterEach
    void emptyDisk() {
        FillableDisk.isFull = false;
    }

    @Test
    void theDatabaseOpensAgainWhenThereIsSpace() {
        FilePath.register(new FillableDisk());
        new ApplicationContextRunner()
                .withInitializer(new ConfigDataApplicationContextInitializer())
                .withConfiguration(AutoConfigurations.of(DataSourceAutoConfiguration.class))
                .withPropertyValues("spring.datasource.url=jdbc:h2:fillable:" + directory + "/history")
                .run(context -> {
                    DataSource database = context.getBean(DataSource.class);
                    try (Connection connection = database.getConnection();
                            Statement statement = connection.createStatement()) {
                        statement.execute("CREATE TABLE change (text VARCHAR)");
                        statement.execute("CHECKPOINT SYNC");
                    }
                    FillableDisk.isFull = true;
                    assertThat(isWritten(database)).isFalse();
                    FillableDisk.isFull = false;
                    eventually(() -> assertThat(isWritten(database)).isTrue());
                });
    }

    private static void eventually(Runnable assertion) {
        // The pool tests a connection only if nobody has used it for half a second.
        Awaitility.await()
                .pollInterval(Duration.ofSeconds(1))
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(assertion::run);
    }

    private static boolean isWritten(DataSource database) {
        try (Connection connection = database.getConnection();
                PreparedStatement insert = connection.prepareStatement("INSERT INTO change VALUES (?)");
                Statement checkpoint = connection.createStatement()) {
            insert.setString(1, "text");
            insert.executeUpdate();
            // Without this, the row may wait in the cache, and the write succeeds on a full disk.
            checkpoint.execute("CHECKPOINT SYNC");
            return true;
        } catch (SQLException failure) {
            return false;
        }
    }
}
