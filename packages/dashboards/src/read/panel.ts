import { clamp, type Json, type JsonPath, numberOf, objectOf, objectsOf, stringOf } from '../json.ts';
import type { Box, Panel, Query } from '../model.ts';
import { currentForm } from '../old-panels/current-form.ts';
import { panelLacks } from '../support.ts';

/** These types show no results, whatever queries their JSON has kept. */
const typesWithoutQueries = ['text', 'dashlist', 'alertlist'];

/** A box within the grid's 24 columns. */
export function boxOf(x: unknown, y: unknown, w: unknown, h: unknown): Box {
  const width = clamp(numberOf(w) ?? 12, 1, 24);
  return {
    x: clamp(numberOf(x) ?? 0, 0, 24 - width),
    y: clamp(numberOf(y) ?? 0, 0, 100_000),
    w: width,
    h: clamp(numberOf(h) ?? 8, 1, 100),
  };
}

interface Place {
  readonly path: JsonPath;
  readonly boxPath: JsonPath;
  readonly box: Box;
  readonly condition?: Json | undefined;
}

/** Makes the panels of one dashboard, and keeps their ids apart. */
export class PanelReader {
  readonly panels: Panel[] = [];
  readonly #ids = new Set<number>();
  #freeId = 1_000_000;

  /** Reads a panel whose members have the names of schema 1. */
  read(json: Json, allQueries: readonly Query[], place: Place): Panel {
    const { type, options, fieldConfig, transformations } = currentForm(json);
    const variable = stringOf(json.repeat);
    const perRow = clamp(numberOf(json.maxPerRow) || 4, 1, 24);
    const panel = {
      ...{ id: this.#idFor(json.id), ...place, type, options, fieldConfig, transformations },
      title: stringOf(json.title),
      description: stringOf(json.description),
      isTransparent: json.transparent === true,
      repeat: variable ? { variable, isVertical: json.repeatDirection === 'v', perRow } : undefined,
      queries: typesWithoutQueries.includes(type) ? [] : allQueries,
      interval: stringOf(json.interval),
      maxDataPoints: numberOf(json.maxDataPoints) || undefined,
      timeFrom: stringOf(json.timeFrom),
      timeShift: stringOf(json.timeShift),
      hidesTime: json.hideTimeOverride === true,
      links: objectsOf(json.links),
    };
    const library = objectOf(json.libraryPanel);
    const isOnlyReference = !type && library.uid;
    const lacks = isOnlyReference ? [`library panel "${stringOf(library.name ?? library.uid)}"`] : panelLacks(panel);
    this.panels.push({ ...panel, lacks });
    return this.panels.at(-1)!;
  }

  #idFor(written: unknown): number {
    let id = numberOf(written);
    while (id === undefined || this.#ids.has(id)) id = this.#freeId++;
    this.#ids.add(id);
    return id;
  }
}
