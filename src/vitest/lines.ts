// Finds the line of a drill's file that a test is about. Reports name checks, and their names are in the file or follow from its calls.
import type { Report } from '../pipeline/report/schema.ts';

type Source = Pick<Report, 'file' | 'text' | 'title'>;
type IsMeant = (line: string) => boolean;

/** Returns the line of the check that has this name, or of the call that makes it; else that of the drill. */
export function lineOfCheck(source: Source, name: string): number {
  const signs = source.file.endsWith('.ts') ? inTypeScript(name) : inYaml(name);
  return (
    signs.map((sign) => findLine(source, sign)).find((line) => line !== undefined) ?? lineOfDrill(source)
  );
}

/** Returns the line where the drill is declared: that of its title, if the title is written out. */
export const lineOfDrill = (source: Source): number =>
  findLine(source, quotes(source.title)) ??
  findLine(source, (line) => /\b(drill|backupDrill)\(/.test(line)) ??
  1;

const inTypeScript = (name: string): IsMeant[] => [
  quotes(name),
  // `checks.tasksRunning(swarm)` makes the check "tasks running".
  (line) => line.includes(`.${name.replaceAll(/ (\w)/g, (_, letter: string) => letter.toUpperCase())}(`),
  // Those of a stack.
  (line) => line.includes('.checks('),
];

/** Expectations are named after what they ask, and other checks begin with the service or volume that they are about. */
const inYaml = (name: string): IsMeant[] => [
  (line) => line.includes(name),
  (line) => line.trimStart().startsWith(`${name.split(':')[0]}:`),
];

const quotes =
  (text: string): IsMeant =>
  (line) =>
    [`'${text}'`, `"${text}"`, `\`${text}\``].some((literal) => line.includes(literal));

function findLine({ text }: Source, isMeant: IsMeant): number | undefined {
  const index = text.split('\n').findIndex(isMeant);
  return index === -1 ? undefined : index + 1;
}
