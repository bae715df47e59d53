package io.leveret.system.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ResourceTest {
    @Test
    void growthIgnoresWarmUpAndBursts() {
        assertThat(Resource.growth(List.of(10.0, 20.0, 40.0, 50.0, 50.0, 50.0, 50.0, 50.0, 90.0)))
                .isZero();
    }

    @Test
    void growthShowsSteadyLeak() {
        assertThat(Resource.growth(List.of(10.0, 15.0, 20.0, 25.0, 30.0, 35.0, 40.0, 45.0, 50.0)))
                .isEqualTo(15);
    }
}
