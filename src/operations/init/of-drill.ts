// `init --counts` for compose files that have a drill: the lines follow what that drill says.
import { dirname } from 'node:path';
import { listDrillFiles } from '../../drill/file-name.ts';
import { readStacks } from '../../pipeline/deploy/session.ts';
import { composeFilesOf } from '../../project/drill-file/in-backup.ts';
import { resolvePath } from '../../sources/tool.ts';
import { countLines } from './count-lines.ts';
import { readFields } from '../../project/drill-file/read-fields.ts';

/** @param given absolute path of a compose file, its folder, or the drill file @returns undefined if no drill restores it */
export async function countLinesOfDrill(given: string, project: string): Promise<string[] | undefined> {
  for (const { file } of listDrillFiles(project).filter((one) => !one.file.endsWith('.ts'))) {
    // A mistake in another drill is no reason to stop.
    const drill = await readFields(file).catch((error: unknown) => {
      if (file === given) throw error;
    });
    if (!drill || drill.runbook || drill.backup) continue;
    const named = composeFilesOf(drill).map((path) => resolvePath(dirname(file), path));
    if (
      file !== given &&
      !named.some((path) => [path, dirname(path)].includes(given) || path === dirname(given))
    )
      continue;
    const { stacks } = await readStacks(drill, dirname(file));
    const stack = stacks.find(({ files }) => files.includes(given)) ?? stacks[0];
    return stack && countLines(stack, drill.restore);
  }
  return undefined;
}
