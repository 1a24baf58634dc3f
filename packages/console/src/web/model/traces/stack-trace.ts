// Reads the stack traces of Node, Python, Java and Go, as they are in the attribute `exception.stacktrace`.

export interface Frame {
  /** Empty if the function has no name. */
  readonly name: string;
  readonly file: string;
  /** Empty if it is unknown. */
  readonly line: string;
  /** The line of code, which only Python prints. */
  readonly code?: string | undefined;
  /** Whether it belongs to the runtime, to a dependency, or to generated code. */
  readonly isLibrary: boolean;
  /** Identifies the function in every release of the program. */
  readonly id: string;
  /** Whether several functions may share the id, as lambdas do. */
  readonly isAmbiguous: boolean;
  /** The strings by which a search finds the frame in a stack trace, without and with its line number. */
  readonly anyLine: readonly string[];
  readonly thisLine: readonly string[];
}

/** One exception of a chain. */
export interface StackSection {
  /**
   * `context`: an exception that the program was handling when it threw the previous one, as in Python.
   * `other`: a suppressed exception, or text that is no exception.
   */
  readonly kind: 'thrown' | 'cause' | 'context' | 'other';
  /** The type and the message, if the stack trace has them. */
  readonly heading: string;
  /** The innermost comes first. */
  readonly frames: readonly Frame[];
}

const [linesMax, lineCharsMax] = [5000, 1000];

/** The parts of a path that change with each release: a bundler's hashes, versions, commits and times. */
const ofRelease =
  /(?<=[-.])(?=[a-z_-]{0,7}[A-Z\d])(?![A-Z]?[a-z]+(?:[A-Z][a-z]{2,})*\.)[\w-]{8}(?=\.[cm]?js$)|\d+(?:\.\d+){2,}|\b(?=[a-z]*\d)[0-9a-f]{7,}\b|\d{3,}/g;

const stablePath = (file: string): string => file.replace(/^file:\/\//, '').replace(ofRelease, '_');

/** The strings that every release has of a path, with the text around it. */
const aroundPath = (before: string, file: string, after: string): string[] =>
  `${before}${file.replace(ofRelease, '\n')}${after}`.split('\n');

const pythonLibrary = /[\\/](site|dist)-packages[\\/]|[\\/]lib(64)?[\\/]python\d|\\Lib\\|^<|\.(pyx|pxi|pxd)$/;

function pythonFrame(text: string, next = ''): Frame | undefined {
  const [, file, line = '', name = ''] = /^\s*File "(.*)", line (\d+)(?:, in (.*))?$/.exec(text) ?? [];
  if (file === undefined) return undefined;
  return {
    ...{ name, file, line, isLibrary: pythonLibrary.test(file) },
    code: /^ {4}/.test(next) && !/^\s*File "/.test(next) ? next.trim() : undefined,
    ...{ id: `${stablePath(file)} ${name}`, isAmbiguous: name === '' || name.startsWith('<') },
    ...{ anyLine: [...aroundPath('', file, '", line '), name && `, in ${name}`], thisLine: [text.trim()] },
  };
}

/** Python prints a cause before its effect, and the members of an exception group after the group. */
function pythonSections(lines: readonly string[]): StackSection[] {
  type Draft = { kind: StackSection['kind']; heading: string[]; frames: Frame[] };
  const draft = (kind: Draft['kind']): Draft => ({ kind, heading: [], frames: [] });
  const outermost = [draft('thrown')];
  /** The sections of the first members of nested groups, and of all other members. */
  const [members, others]: [Draft[][], Draft[][]] = [[], []];
  let member: Draft[] | undefined;
  const bare = lines.map((line) => line.replace(/^ +[|+] /, ''));
  for (const [i, line] of bare.entries()) {
    const isLink = /^(The above exception was the direct cause|During handling of the above exception)/.test(line);
    if (isLink && line === lines[i]) {
      // The group itself was being handled, so its members follow it.
      outermost.push(...members.splice(0).flat());
      member = undefined;
    }
    const chain = member ?? outermost;
    const section = chain[0]!;
    const frame = pythonFrame(line, bare[i + 1]);
    const number = /^ +\+[-+]+ (\d+) -+$/.exec(line)?.[1];
    if (frame) section.frames.unshift(frame);
    else if (number) {
      member = [draft('cause')];
      (number === '1' && others.length === 0 ? members : others).push(member);
    } else if (isLink) {
      chain.unshift(draft(section.kind));
      section.kind = line.startsWith('During') ? 'context' : 'cause';
    } else if (line.endsWith('Traceback (most recent call last):')) section.heading = [];
    else if (/^\S/.test(line)) section.heading.push(line);
  }
  return [...outermost, ...members.flat(), ...others.flat().map((one): Draft => ({ ...one, kind: 'other' }))].map(
    (section) => ({ ...section, heading: section.heading.join('\n') }),
  );
}

/** A class doesn't say who wrote it, so the common libraries are listed. */
const javaPackages = [
  'java|javax|jakarta|jdk|sun|kotlin|kotlinx|scala|groovy|clojure|akka|play|reactor|okhttp3|okio|retrofit2|feign|graphql',
  'oracle|redis|brave|lombok|System|Microsoft|ch.qos|net.bytebuddy|net.sf|software.amazon',
  'com.(sun|mysql|zaxxer|fasterxml|mongodb|amazonaws|azure|microsoft|rabbitmq|netflix|squareup|datastax|openai|linecorp)',
  'com.google.(common|gson|protobuf|cloud|api|inject)',
  'io.(netty|grpc|opentelemetry|micrometer|quarkus|vertx|undertow|micronaut|lettuce|ktor|javalin|reactivex|r2dbc)',
  'io.(smallrye|dropwizard|helidon|github.resilience4j)',
  'org.(springframework|apache|eclipse|hibernate|postgresql|h2|sqlite|mariadb|jboss|glassfish|jooq|jdbi|mybatis|slf4j)',
  'org.(aspectj|codehaus|junit|quartz|redisson|elasticsearch|opensearch|thymeleaf|json|yaml|xnio|wildfly|bson)',
];
const javaLibrary = new RegExp(
  `^(${javaPackages.join('|').replaceAll('.', '\\.')})\\.|\\$\\$|\\$Proxy\\d|_(ClientProxy|Subclass)\\.|\\$HibernateProxy`,
);

function javaFrame(text: string): Frame | undefined {
  const [, called, place = ''] = /^\s+at ([^\s(]+)\(([^()]*)\)/.exec(text) ?? [];
  // Next.js has parentheses in its paths.
  if (called === undefined || /[\\/]$/.test(called)) return undefined;
  // The names of a class loader and of a module may come first.
  const name = called.replace(/^([\w.@-]*\/){1,2}(?!0x|\d)/, '');
  const [, file = place, line = ''] = /^(.*):(\d+)$/.exec(place) ?? [];
  const id = name.replace(/\$\d+/g, '$');
  return {
    ...{ name, file, line, id, isLibrary: javaLibrary.test(name), isAmbiguous: id !== name },
    ...{ anyLine: `${name}(`.split(/(?<=\$)\d+/), thisLine: [`${name}(${place})`] },
  };
}

function nodeFrame(text: string): Frame | undefined {
  const whole = /^\s+at (?:async )?(.*?)(?: \{|,)?$/.exec(text)?.[1];
  if (whole === undefined) return undefined;
  const openAt = whole.endsWith(')') ? whole.indexOf(' (') : -1;
  const [called, place] = openAt < 0 ? ['', whole] : [whole.slice(0, openAt), whole.slice(openAt + 2, -1)];
  const [, file = place, line = ''] = /^(.*?):(\d+)(?::\d+)?$/.exec(place) ?? [];
  if (!called && !line && place !== '<anonymous>') return undefined;
  const name = called.replace(/^(Object|Module|exports|module\.exports)\.| \[as .*\]$/g, '');
  return {
    ...{ name, file, line, id: `${stablePath(file)} ${name}` },
    isLibrary: !line || /[\\/](node_modules|\.yarn)[\\/]|^(node:|internal\/|eval at )/.test(file),
    // A minifier gives many functions the same short name.
    isAmbiguous: name.length <= 2 || name.endsWith('<anonymous>'),
    ...{ anyLine: aroundPath(called ? `${called} (` : ' ', file, ':'), thisLine: [whole] },
  };
}

/** Node and Java print the innermost frame first, and a cause after its effect. */
function atSections(lines: readonly string[]): StackSection[] {
  const sections = [{ kind: 'thrown' as StackSection['kind'], heading: '', frames: [] as Frame[] }];
  for (const line of lines) {
    const section = sections.at(-1)!;
    const frame = javaFrame(line) ?? nodeFrame(line);
    const cause = /^(?:[Cc]aused by|\s+\[cause\]): (.*)/.exec(line)?.[1];
    if (frame) section.frames.push(frame);
    else if (/^\s*(\.\.\. \d+ |--- End of |[}\]],?$|$)/.test(line)) continue;
    else if (cause !== undefined) sections.push({ kind: 'cause', heading: cause, frames: [] });
    else if (section.frames.length > 0) sections.push({ kind: 'other', heading: line.trim(), frames: [] });
    else section.heading += `${section.heading && '\n'}${line}`;
  }
  return sections;
}

const goFile = /^\t(.*\.(?:go|s)):(\d+)/;
const goStandard =
  /^(runtime|net|database|encoding|reflect|sync|os|io|bufio|bytes|strings|strconv|sort|slices|maps|fmt|errors|context|time|log|math|crypto|internal|text|html|regexp|testing|syscall|container|compress)[./]/;

/** Go prints a function and its file on two lines. Only the first goroutine is read. */
function goSections(lines: readonly string[]): StackSection[] {
  const starts = lines.flatMap((line, i) => (/^goroutine \d+ /.test(line) ? i : []));
  const frames = lines.slice(0, starts[1]).flatMap((text, i): Frame[] => {
    const [, file, line = ''] = goFile.exec(text) ?? [];
    const name = lines[i - 1]?.replace(/\([^()]*\)$/, '');
    if (file === undefined || name === undefined) return [];
    const id = name.replace(/\.func\d+(\.\d+)*/g, '.func');
    const isLibrary =
      /\/pkg\/mod\/|(^|\/)vendor\/|@v\d/.test(file) || goStandard.test(name) || /^(panic$|created by )/.test(name);
    const anyLine = id === name ? [`${name}${lines[i - 1] === name ? '' : '('}`] : name.split(/(?<=\.func)[\d.]+/);
    return [{ name, file, line, id, isLibrary, isAmbiguous: id !== name, anyLine, thisLine: [`${file}:${line}`] }];
  });
  // The frames above a panic have only recovered from it. Without a panic, the stack is where any error was recorded.
  const panicAt = frames.findLastIndex(({ name }) => name === 'panic' || name === 'runtime.gopanic');
  const isRecorded = panicAt < 0 && frames.some(({ name }) => name.endsWith('.RecordError'));
  const heading = lines.slice(0, starts[0] ?? lines.findIndex((line) => goFile.test(line)) - 1);
  const marked = frames.map((frame, i) => ({
    ...frame,
    isLibrary: frame.isLibrary || i < panicAt,
    isAmbiguous: frame.isAmbiguous || isRecorded,
  }));
  return [{ kind: 'thrown', heading: heading.join('\n').trim(), frames: marked }];
}

/** The thrown exception comes first, and then its causes. Empty if the text has no frame of a known format. */
export function parseStack(stack: string): StackSection[] {
  const lines = stack.split(/\r?\n/, linesMax).map((line) => line.slice(0, lineCharsMax));
  // A message may quote the stack trace of another language.
  const readers = stack.startsWith('Traceback') ? [pythonSections] : [atSections, pythonSections, goSections];
  for (const read of readers) {
    const sections = read(lines);
    if (sections.some(({ frames }) => frames.length > 0)) return sections;
  }
  return [];
}

/** A frame as `coupon (orders.py)`. */
export function frameText({ name, file }: Frame): string {
  const base = file.split(/[\\/]/).at(-1)!;
  return name ? `${name} (${base})` : base;
}
