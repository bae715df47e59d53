"""Draws the charts of tables.py as SVG."""

from collections import Counter
from collections.abc import Iterator
from html import escape
from math import floor

COLOURS = ["#8a8f98", "#c9a15a", "#1f6f54"]
WIDTH, LEFT, BAR, TOP, LINE, GAP = 820, 310, 440, 60, 16, 10
TITLE = "Three nodes each. Shorter is better. Each scenario has its own scale."


def svg(height: int, title: str) -> str:
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" role="img" font-family="sans-serif"'
        f' font-size="13"><title>{title}</title><rect width="100%" height="100%" fill="white"/>'
    )


def text(x: float, y: int, words: str, more: str = "") -> str:
    return f'<text x="{x:.0f}" y="{y}" {more}>{escape(words)}</text>'


def bar(x: int, y: int, width: float, colour: str) -> str:
    return f'<rect x="{x}" y="{y}" width="{width:.1f}" height="14" fill="{colour}"/>'


def chart(rows: dict[str, dict[str, float]]) -> Iterator[str]:
    brokers = list(zip(next(iter(rows.values())), COLOURS, strict=True))
    height = LINE * len(brokers) + GAP
    yield svg(TOP + height * len(rows), TITLE)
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


def timeline(confirms: dict[str, list[float]], freeze: int) -> Iterator[str]:
    """One strip for each broker. The times are seconds since the start of the freeze."""
    left, strip, first, last, per_second = 150, 50, -1, freeze + 4, 10
    title = "Confirms per second while a mirror is frozen. All strips have the same scale."
    counts = {name: Counter(floor(each * per_second) for each in times) for name, times in confirms.items()}
    most = max(max(each.values()) for each in counts.values())
    bottom = 50 + (strip + GAP) * len(confirms)

    def x(seconds: float) -> float:
        return left + (WIDTH - left - 20) * (seconds - first) / (last - first)

    yield svg(bottom + 30, title)
    yield text(10, 20, title)
    yield f'<rect x="{x(0):.0f}" y="30" width="{x(freeze) - x(0):.0f}" height="{bottom - 30}" fill="#eef1f5"/>'
    yield text(x(freeze / 2), 44, "frozen", 'text-anchor="middle"')
    for row, (name, count) in enumerate(counts.items()):
        y = 50 + strip + (strip + GAP) * row
        steps = " ".join(
            f"V{y - strip * count[each] / most:.0f}H{x((each + 1) / per_second):.0f}"
            for each in range(first * per_second, last * per_second)
        )
        yield text(left - 10, y - strip // 2 + 4, name, 'text-anchor="end"')
        yield f'<path d="M{left} {y} {steps} V{y}Z" fill="{COLOURS[min(row, len(COLOURS) - 1)]}"/>'
    for second in range(0, last, 5):
        yield text(x(second), bottom + 16, f"{second} s", 'text-anchor="middle"')
    yield "</svg>"
