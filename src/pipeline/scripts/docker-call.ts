// Splits a call of `docker` or `docker compose` into its subcommand, options and operands.
import type { Call } from '../../support/shell/call.ts';

export interface DockerCall {
  readonly isCompose: boolean;
  /** `up`, `run`, `stack deploy`. `container run` is `run`, and `image pull` is `pull`. */
  readonly verb: string;
  /** Before and after the verb, each with its value; a flag has an empty one. */
  readonly options: readonly (readonly [name: string, value: string])[];
  /** For `run`, `create` and `exec`: the image or container, and then its command. */
  readonly operands: readonly string[];
}

const DOCKER = /^(?:.*\/|[@-])?docker$|^\$docker$/i;
const COMPOSE = /^(?:.*\/|[@-])?docker-compose$|^\$(?:dc|\w*compose\w*)$/i;
const GROUPS = /^(?:container|image|stack|service|node|secret|config|volume|network|swarm)$/;
const STARTS_COMMAND = ['run', 'create', 'exec'];

/** Before the verb and for a container, most options have a value. */
const FLAGS =
  /^(?:-[itTdPq]+|--(?:rm|init|interactive|tty|no-TTY|detach|privileged|publish-all|read-only|no-healthcheck|quiet(?:-pull)?|no-deps|service-ports|use-aliases|remove-orphans|build|dry-run|compatibility|verbose|debug))$/;
/** For other verbs, few have one. */
const WITH_VALUE =
  /^(?:-[ct]|--(?:compose-file|resolve-image|scale|timeout|wait-timeout|pull|platform|exit-code-from|attach|label-(?:add|rm)|availability|role|secret|name|format|filter))$/;

/** Returns undefined for another program. It also finds `xargs docker …` and `retry 5 docker …`. */
export function dockerCallOf({ program, words }: Call): DockerCall | undefined {
  if (/^(?:echo|printf|command|which|type|hash|apt(?:-get)?|systemctl|cd)$/.test(program)) return undefined;
  const start = words.findIndex(
    (word, index) => (DOCKER.test(word) || COMPOSE.test(word)) && (index === 0 || !/[$/]/.test(word)),
  );
  if (start < 0) return undefined;
  const rest = words.slice(start + 1);
  const options: [string, string][] = [];
  const takeOptions = (hasValue: (name: string) => boolean): void => {
    while (/^-./.test(rest[0] ?? '')) {
      const [, name = '', joined] = /^([^=]*)(?:=(.*))?$/s.exec(rest.shift() ?? '') ?? [];
      options.push([name, joined ?? (hasValue(name) ? (rest.shift() ?? '') : '')]);
    }
  };
  const takeWord = (): string => {
    takeOptions((name) => !FLAGS.test(name));
    const word = rest.shift() ?? '';
    // An unknown variable in this place has options: `docker compose $FILES up`.
    return word.startsWith('$') ? takeWord() : word;
  };
  let verb = takeWord();
  const isCompose = COMPOSE.test(words[start] ?? '') || verb === 'compose';
  if (verb === 'compose') verb = takeWord();
  if (!isCompose && GROUPS.test(verb)) verb = `${verb} ${takeWord()}`.replace(/^(?:container|image) /, '');
  if (STARTS_COMMAND.includes(verb)) {
    takeOptions((name) => !FLAGS.test(name));
    return { isCompose, verb, options, operands: rest };
  }
  const operands: string[] = [];
  while (rest.length > 0) {
    takeOptions((name) => WITH_VALUE.test(name));
    operands.push(...rest.splice(0, 1));
  }
  return { isCompose, verb, options, operands };
}

export const valuesOf = ({ options }: DockerCall, ...names: readonly string[]): string[] =>
  options.flatMap(([name, value]) => (names.includes(name) ? value : []));

export const deploysStack = ({ verb }: DockerCall): boolean => /^stack (?:deploy|up)$/.test(verb);

/** Returns the files that it names with `-f` or `-c`. */
export const composeFilesOf = (docker: DockerCall): string[] =>
  (deploysStack(docker)
    ? valuesOf(docker, '-c', '--compose-file').flatMap((files) => files.split(','))
    : valuesOf(docker, '-f', '--file')
  ).filter(Boolean);

/** Returns each call of Docker with its place in the script. */
export const dockerCallsIn = (calls: readonly Call[]): (DockerCall & { readonly call: Call })[] =>
  calls.flatMap((call) => {
    const docker = dockerCallOf(call);
    return docker ? { ...docker, call } : [];
  });
