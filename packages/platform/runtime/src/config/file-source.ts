import { InputError } from '../input/input-error.ts';
import { readTextFile } from '../input/text-file.ts';
import { operatorYamlLimits } from '../input/yaml-syntax.ts';
import { parseYaml, plainYaml, type YamlMap } from '../input/yaml-tree.ts';
import { StartupError } from '../startup-error.ts';
import type { ConfigLeaf } from './leaves.ts';
import type { OtherServices } from './other-services.ts';
import { type Setting, unknownSetting } from './source.ts';

/**
 * Reads the settings from a YAML file. @throws StartupError if the file can't be read, isn't valid YAML, or contains an
 * unknown setting
 */
export function readConfigFile(file: string, leaves: readonly ConfigLeaf[], others: OtherServices): Setting[] {
  const settingsOf = (map: YamlMap, path: string): Setting[] =>
    map.entries.flatMap(({ key: name, line, value }) => {
      const key = path + name;
      const from = `${file}:${line}`;
      const leaf = leaves.find((candidate) => candidate.key === key);
      if (leaf?.secret && value.kind === 'scalar' && value.warning) throw new InputError(value.warning, line);
      if (leaf?.isExact && value.kind === 'scalar')
        return [{ path: leaf.path, value: value.block ?? value.text, from }];
      if (leaf) return [{ path: leaf.path, value: plainYaml(value), from }];
      if (!leaves.some((candidate) => candidate.key.startsWith(`${key}.`))) {
        if (others.hasKey(key)) return [];
        throw unknownSetting(key, `key in ${from}:`, knownKeys(leaves));
      }
      if (value.kind === 'map') return settingsOf(value, `${key}.`);
      if (plainYaml(value) === null) return [];
      throw new InputError(`"${key}" is a section; its settings go below it as indented "key: value" lines`, line);
    });
  try {
    const content = parseYaml(readTextFile(file), { limits: operatorYamlLimits });
    if (content === undefined) return [];
    if (content.kind === 'map') return settingsOf(content, '');
    throw new InputError(
      'the file must contain settings as "key: value" lines, with a space after the colon',
      content.line,
    );
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new StartupError('CONFIG_INVALID', `The configuration file ${error.in(file)}.`);
  }
}

function knownKeys(leaves: readonly ConfigLeaf[]): string[] {
  return [...new Set(leaves.flatMap(({ path }) => path.map((_, i) => path.slice(0, i + 1).join('.'))))];
}
