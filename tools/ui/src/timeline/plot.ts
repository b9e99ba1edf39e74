import uPlot from 'uplot';
import { day, MINUTE, timeOfDay } from '../lib/time';
import { timeAt } from './period';
import type { Series } from './series';

/** The room for the counts, which the lanes below leave free as well. */
export const GUTTER = 40;
export const AXIS_HEIGHT = 26;

const compact = new Intl.NumberFormat('en-US', { notation: 'compact' });

export function plotData(series: Series): uPlot.AlignedData {
  const middles = series.counts.map((_, index) =>
    timeAt(series, (index + 0.5) / series.counts.length),
  );
  return [middles, series.counts.map((count) => count || null)];
}

export function plotOptions(colour: string, withTimes: boolean): uPlot.Options {
  const variable = (name: string) => getComputedStyle(document.body).getPropertyValue(name);
  const axis = {
    stroke: () => variable('--muted'),
    font: `11px ${variable('--sans')}`,
    grid: { stroke: () => variable('--line'), width: 1 },
    ticks: { show: false },
  };
  return {
    width: 0,
    height: 0,
    ms: 1,
    padding: [8, 0, withTimes ? 0 : 6, 0],
    legend: { show: false },
    cursor: { show: false },
    scales: {
      x: { auto: false },
      y: { range: (_plot, _least, most) => [0, Math.max(most ?? 0, 2) * 1.05] },
    },
    axes: [
      {
        ...axis,
        size: withTimes ? AXIS_HEIGHT : 0,
        space: 76,
        values: (plot, times, _axis, _space, step) =>
          times.map((time) => (withTimes && fits(plot, time) ? tickLabel(time, step) : '')),
      },
      {
        ...axis,
        size: GUTTER,
        space: 24,
        incrs: Array.from({ length: 13 }, (_, power) =>
          [1, 2, 5].map((step) => step * 10 ** power),
        ).flat(),
        // The B of a billion would read as bytes.
        values: (_plot, counts) => counts.map((count) => compact.format(count).replace('B', 'G')),
      },
    ],
    series: [
      {},
      {
        fill: () => variable(colour),
        width: 0,
        points: { show: false },
        paths: uPlot.paths.bars?.({ size: [0.78, Infinity, 2] }),
      },
    ],
  };
}

function fits(plot: uPlot, time: number): boolean {
  return plot.valToPos(time, 'x') < plot.width - GUTTER - 24;
}

function tickLabel(time: number, step: number): string {
  const clock = timeOfDay(time);
  if (clock === '00:00:00') return day(time);
  return step < MINUTE ? clock : clock.slice(0, 5);
}
