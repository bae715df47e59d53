#!/usr/bin/python3
"""Draws the CPU time per message of a run as SVG.

usage: benchmarks/chart.py RESULTS.tsv > CHART.svg

Each line of the results has a scenario, a broker, the number of the repetition, and figures as name=value.
"""
import sys
from html import escape
from statistics import median

BROKERS = {"rabbit": ("RabbitMQ 3.10.8", "#8a8f98"), "leveret": ("Leveret", "#1f6f54")}
WIDTH, LEFT, BAR, TOP, ROW = 760, 190, 440, 60, 42


def medians(path):
    """For each scenario with a CPU time, that of each broker."""
    runs = {}
    with open(path) as lines:
        for line in lines:
            scenario, broker, _, *figures = line.rstrip("\n").split("\t")
            cpu = dict(each.split("=") for each in figures).get("cpu_us")
            if cpu:
                runs.setdefault(scenario, {}).setdefault(broker, []).append(float(cpu))
    return {scenario: {broker: median(all_) for broker, all_ in of.items()} for scenario, of in runs.items()}


def text(x, y, words, more=""):
    return f'<text x="{x:.0f}" y="{y}" {more}>{escape(words)}</text>'


def bar(x, y, width, colour):
    return f'<rect x="{x}" y="{y}" width="{width:.1f}" height="14" fill="{colour}"/>'


def chart(rows):
    title = "CPU microseconds per message (S9: per connection). Shorter is better. Each pair has its own scale."
    yield (f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {TOP + ROW * len(rows)}" role="img"'
           f' font-family="sans-serif" font-size="13"><title>{title}</title><rect width="100%" height="100%" fill="white"/>')
    yield text(10, 20, title)
    for place, (name, colour) in enumerate(BROKERS.values()):
        yield bar(LEFT + 160 * place, 32, 14, colour) + text(LEFT + 160 * place + 20, 44, name)
    for row, (scenario, cpu) in enumerate(rows.items()):
        y = TOP + ROW * row
        yield text(LEFT - 10, y + 20, scenario, 'text-anchor="end"')
        for place, (broker, (_, colour)) in enumerate(BROKERS.items()):
            width = BAR * cpu[broker] / max(cpu.values())
            ratio = f" (÷ {cpu['rabbit'] / cpu[broker]:.1f})" if place else ""
            yield bar(LEFT, y + 16 * place, width, colour)
            yield text(LEFT + width + 6, y + 16 * place + 12, f"{cpu[broker]:,.1f}{ratio}")
    yield "</svg>"


if __name__ == "__main__":
    print("\n".join(chart(medians(sys.argv[1])))) if len(sys.argv) == 2 else sys.exit(__doc__)
