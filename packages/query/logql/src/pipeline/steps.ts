// Turns stages into functions that work on one line.
import type { LabelFormat, LineFilter, NamedLabel, Stage } from '../ast.ts';
import { TemplateRunner } from '../template/execute.ts';
import type { Template } from '../template/nodes.ts';
import { LabelMap } from '../template/value.ts';
import { patternStep, regexpStep } from './captures.ts';
import { jsonPathsStep, jsonStep, unpackStep } from './json.ts';
import { labelFilterStep } from './label-filter.ts';
import type { Line, Step } from './line.ts';
import { logfmtKeysStep, logfmtStep } from './logfmt.ts';
import { fieldStep, passesTest, searchStep } from './search.ts';
import { errorNames } from './usage.ts';

/** Whether a line passes a line filter. */
const passesLineFilter = ({ operator, tests }: LineFilter, line: Line): boolean =>
  tests.some((test) => passesTest(test, line)) === (operator[0] === '|');

/** Returns a function that gives the template's text. If the template fails, the line gets an error instead. */
function formatter(line: Line, template: Template, labels: LabelMap = line): () => string | undefined {
  const { timeNs, nowNs } = line.options;
  const runner = new TemplateRunner(template, {
    labels,
    timeNs,
    nowNs,
    line: () => line.text,
    check: (length) => line.check(length),
    spend: (length) => line.spend(length),
  });
  return () => {
    const result = runner.run();
    if (typeof result === 'string') return result;
    line.fail('TemplateFormatErr', result.message);
    return undefined;
  };
}

/** The labels that `line_format` sees. As in Loki, only `label_format` can read an error. */
class LabelsWithoutError extends LabelMap {
  readonly #line: Line;

  constructor(line: Line) {
    super();
    this.#line = line;
  }

  get(name: string): string {
    return errorNames.includes(name) ? '' : this.#line.get(name);
  }

  all(): Map<string, string> {
    const labels = this.#line.all();
    for (const name of errorNames) labels.delete(name);
    return labels;
  }
}

function lineFormatStep(line: Line, template: Template): Step {
  const format = formatter(line, template, new LabelsWithoutError(line));
  return () => {
    const text = format();
    if (text !== undefined) line.text = text;
    return true;
  };
}

/** Templates see the renamings before the first of them, but no later change by the same stage. */
function labelFormatStep(line: Line, formats: readonly LabelFormat[]): Step {
  const changes = formats.map((format) => ({
    label: line.pin(format.name),
    from: 'from' in format ? line.pin(format.from) : undefined,
    format: 'template' in format ? formatter(line, format.template) : undefined,
  }));
  return () => {
    let texts: (string | undefined)[] | undefined;
    for (const [i, { label, from }] of changes.entries()) {
      if (!from) texts ??= changes.map(({ format }) => format?.());
      const value = from ? (line.isOfError(from) ? undefined : from.value) : texts![i];
      if (value === undefined) continue;
      line.set(label, value);
      if (from) from.value = undefined;
    }
    return true;
  };
}

function dropStep(line: Line, named: readonly NamedLabel[]): Step {
  const labels = named.map(({ name, matcher }) => ({ label: line.pin(name), matcher }));
  return () => {
    for (const { label, matcher } of labels)
      if (label.value !== undefined && (matcher?.matches(label.value) ?? true)) label.value = undefined;
    return true;
  };
}

function keepStep(line: Line, named: readonly NamedLabel[]): Step {
  const byName = Map.groupBy([...named, ...errorNames.map((name) => ({ name }))], ({ name }) => name);
  return () => {
    for (const label of line.listed) {
      const { name, value } = label;
      if (value !== undefined && !byName.get(name)?.some(({ matcher }: NamedLabel) => matcher?.matches(value) ?? true))
        label.value = undefined;
    }
    return true;
  };
}

const colorCodes =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these characters begin and end the sequences of terminals.
  /[\x1b\x9b][[\]()#;?]{0,8}(?:[a-zA-Z\d;]{0,256}\x07|(?:\d{1,4}(?:;\d{0,4}){0,64})?[\dA-PRZcf-ntqry=><~])/g;

/** The text that the stage `decolorize` makes of a line. */
export const decolorized = (text: string): string => text.replace(colorCodes, '');

function decolorizeStep(line: Line): Step {
  return () => {
    const plain = decolorized(line.text);
    if (plain.length < line.text.length) line.text = plain;
    return true;
  };
}

function stepOf(line: Line, stage: Stage): Step {
  switch (stage.type) {
    case 'line-filter':
      return () => passesLineFilter(stage, line);
    case 'label-filter':
      return labelFilterStep(line, stage.filter);
    case 'search':
      return searchStep(line, stage.filter);
    case 'field':
      return fieldStep(line, stage.name);
    case 'json':
      return stage.extractions.length > 0 ? jsonPathsStep(line, stage.extractions) : jsonStep(line);
    case 'logfmt':
      return stage.extractions.length > 0 ? logfmtKeysStep(line, stage) : logfmtStep(line, stage);
    case 'regexp':
      return regexpStep(line, stage.regexp);
    case 'pattern':
      return patternStep(line, stage.pattern);
    case 'unpack':
      return unpackStep(line);
    case 'decolorize':
      return decolorizeStep(line);
    case 'line_format':
      return lineFormatStep(line, stage.template);
    case 'label_format':
      return labelFormatStep(line, stage.formats);
    case 'drop':
      return dropStep(line, stage.labels);
    case 'keep':
      return keepStep(line, stage.labels);
  }
}

/** Returns a function that runs the stages on the current line, and says whether the line is kept. */
export function compileStages(line: Line, stages: readonly Stage[]): Step {
  const steps = stages.map((stage) => stepOf(line, stage));
  return () => {
    for (let i = 0; i < steps.length; i++) if (!steps[i]!()) return false;
    return true;
  };
}
