// Runs `init` on a case, as its owner would at a terminal.
import { cp, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import type { Question } from '../../src/operations/init/choices.ts';
import { initDrill } from '../../src/operations/init/init.ts';
import { writeFiles } from '../compose/support/projects.ts';
import type { Shop } from '../own-backup/support/shop.ts';
import { ANSWERS } from './answers.ts';
import type { Case } from './case.ts';

export async function answerInit(shop: Shop, name: string, { init, backup }: Case) {
  const project = join(shop.path, 'projects', name);
  await cp(join(import.meta.dirname, 'cases', name), project, { recursive: true });
  await cp(join(import.meta.dirname, '../runbooks/notes.py'), join(project, 'notes.py'));
  const commit =
    'git init && git add . && git -c user.name=Owner -c user.email=owner@example.org commit -m Begin';
  await execa('sh', ['-c', commit], { cwd: project });
  await writeFiles(shop, join('backup', name), backup);
  const paths = init.filter((word) => !word.startsWith('--')).map((path) => join(project, path));
  const runbook = init[0] === '--runbook' ? paths.shift() : undefined;
  const asked: Question[] = [];
  const { file: written, todos } = await initDrill(paths, {
    project,
    runbook,
    compose: init.includes('--compose'),
    from: join(shop.path, 'backup', name),
    async ask(question) {
      asked.push(question);
      return ANSWERS[name]?.[question.about.replace(/ \(TODO.*/, '')];
    },
  });
  const file = join(project, `drills/${name}.drill.yml`);
  await rename(written, file);
  // A case that hangs need not wait for hours.
  await writeFile(file, (await readFile(file, 'utf8')).replace('rto: 4h', 'rto: 5m'));
  return { file, asked, todos };
}
