#!/usr/bin/python3
"""Draws the medians of a run of compare.py as SVG.

usage: benchmarks/chart.py RESULTS.tsv > CHART.svg
"""
import sys
from collections.abc import Iterator
from html import escape
from pathlib import Path
from statistics import median

COLOURS = ["#8a8f98", "#c9a15a", "#1f6f54"]
WIDTH, LEFT, BAR, TOP, LINE, GAP = 820, 310, 440, 60, 16, 10
TITLE = "Three nodes each, on two cores. Shorter is better. Each scenario has its own scale."


def medians(path: str) -> dict[str, dict[str, float]]:
    """By scenario and broker."""
    runs: dict[str, dict[str, list[float]]] = {}
    for line in Path(path).read_text().splitlines():
        scenario, unit, broker, figure = line.split("\t")
        runs.setdefault(f"{scenario} ({unit})", {}).setdefault(broker, []).append(float(figure))
    return {scenario: {broker: median(all_) for broker, all_ in of.items()} for scenario, of in runs.items()}


def text(x: float, y: int, words: str, more: str = "") -> str:
    return f'<text x="{x:.0f}" y="{y}" {more}>{escape(words)}</text>'


def bar(x: int, y: int, width: float, colour: str) -> str:
    return f'<rect x="{x}" y="{y}" width="{width:.1f}" height="14" fill="{colour}"/>'


def chart(rows: dict[str, dict[str, float]]) -> Iterator[str]:
    brokers = list(zip(next(iter(rows.values())), COLOURS, strict=True))
    height = LINE * len(brokers) + GAP
    yield (f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {TOP + height * len(rows)}" role="img"'
           f' font-family="sans-serif" font-size="13"><title>{TITLE}</title><rect width="100%" height="100%" fill="white"/>')
    yield text(10, 20, TITLE)
    for place, (broker, colour) in enumerate(brokers):
        yield bar(LEFT + 160 * place, 32, 14, colour) + text(LEFT + 160 * place + 20, 44, broker)
    for row, (scenario, figures) in enumerate(rows.items()):
        y = TOP + height * row
        yield text(LEFT - 10, y + height // 2, scenario, 'text-anchor="end"')
        for place, (broker, colour) in enumerate(brokers):
            width = BAR * figures[broker] / max(figures.values())
            yield bar(LEFT, y + LINE * place, width, colour)
            yield text(LEFT + width + 6, y + LINE * place + 12, f"{figures[broker]:,.1f}")
    yield "</svg>"


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    print("\n".join(chart(medians(sys.argv[1]))))
