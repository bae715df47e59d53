"""Tests the path from a measurement to the documents. Needs no broker: python3 -m unittest discover -s benchmarks"""

import signal
import sys
import tempfile
import unittest
from contextlib import closing
from pathlib import Path

import tables
from isolation import Measurement


def saturation_results(leveret):
    cells = {tables.RABBITMQ_3: [[600]], tables.RABBITMQ_4: [[200]], tables.LEVERET: leveret}
    return {"saturation": {"conditions": "One round.", "samples": {tables.WARM_CPU.title: cells}}}


class TablesTest(unittest.TestCase):
    def test_documents_agree_with_the_data_file(self):
        for path, text in tables.render(tables.load()).items():
            self.assertEqual(text, path.read_text("utf-8"), f"{path.name} is outdated: run benchmarks/tables.py")

    def test_every_stored_row_is_shown(self):
        for name, section in tables.load().items():
            self.assertLessEqual(
                set(section["samples"]), {row.title for row in [*tables.SECTIONS[name], tables.TIMELINE]}
            )

    def test_cell_has_the_median_of_each_value(self):
        self.assertEqual("2.0 / 1,500 ms", tables.format_cell([[1, 9000], [9, 1500], [2, 20]], "ms"))

    def test_cell_without_samples_is_not_measured(self):
        self.assertEqual("not measured", tables.format_cell([], "ms"))

    def test_timeout_is_not_hidden_by_other_turns(self):
        results = saturation_results([[60], tables.TIMED_OUT, [70]])
        self.assertIn("| 600 µs | 200 µs | timed out (1 of 3) |", tables.format_section(results, "saturation"))
        self.assertNotIn(tables.WARM_CPU.headline, tables.draw_bars(results))
        self.assertIn(tables.WARM_CPU.headline, tables.draw_bars(saturation_results([[60]])))

    def test_data_file_round_trips(self):
        results = saturation_results([[60.5, 1], tables.FAILED])
        with tempfile.TemporaryDirectory() as directory:
            tables.save(results, Path(directory, "results.json"))
            self.assertEqual(results, tables.load(Path(directory, "results.json")))

    def test_missing_markers_are_an_error(self):
        with self.assertRaisesRegex(ValueError, "rates"):
            tables.replace_block("# Benchmarks\n", "rates", "")


@unittest.skipUnless(sys.platform == "linux", "the benchmarks run only on Linux")
class MeasurementTest(unittest.TestCase):
    def test_failure_keeps_earlier_samples(self):
        def task():
            yield [1]
            sys.exit(1)

        with closing(Measurement(task, timeout_seconds=60)) as measurement:
            self.assertEqual([[1], tables.FAILED], measurement.collect(2))

    def test_hanging_task_times_out_and_is_killed(self):
        with closing(Measurement(signal.pause, timeout_seconds=0)) as measurement:
            self.assertEqual([tables.TIMED_OUT], measurement.collect(1))
        self.assertEqual(-signal.SIGKILL, measurement.process.exitcode)
