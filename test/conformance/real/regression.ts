// PostgreSQL's regression database: what the tests in Debian's source package of the installed server leave behind.
import { mkdir, mkdtemp, readdir, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { cached } from '../../../src/lab/image/cache.mjs';
import type { LocalDatabase } from '../../support/local-database.ts';
import { query, type ServerRecipe } from './cached-server.ts';

export const REGRESSION: ServerRecipe = {
  name: 'regression',
  inputs: await readFile(import.meta.filename, 'utf8'),
  fill: runRegressionTests,
};

/** Debian does not ship regress.so. The statements that need it fail, so their objects are absent. */
async function runRegressionTests(server: LocalDatabase): Promise<void> {
  const libraries = query(server, "SELECT setting FROM pg_config WHERE name = 'PKGLIBDIR'");
  const source = await fetchSourceOf(join(libraries, 'plpgsql.so'));
  const folder = await mkdtemp(join(tmpdir(), 'swarm-drill-regression-'));
  try {
    const tests = ['--strip-components=4', '--wildcards', '*/src/test/regress'];
    await execa('tar', ['--extract', '--file', source, '--directory', folder, ...tests]);
    await execa('chown', ['--recursive', '65534:65534', folder]);
    const { status, stdout, stderr } = server.byHand([
      join(libraries, 'pgxs/src/test/regress/pg_regress'),
      `--inputdir=${folder}`,
      `--outputdir=${folder}`,
      `--schedule=${folder}/parallel_schedule`,
      `--dlpath=${libraries}`,
      '--max-connections=4',
    ]);
    // With 1, all tests have run, and the output of some differs.
    if (status !== 0 && status !== 1) throw new Error(`pg_regress: ${stderr}${String(stdout)}`);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
  query(server, '\\connect postgres\nDROP DATABASE shop; ALTER DATABASE regression RENAME TO shop');
}

/** Returns the upstream archive in the source package of an installed file. */
async function fetchSourceOf(file: string): Promise<string> {
  const [owner = ''] = (await execa('dpkg-query', ['--search', await realpath(file)])).stdout.split(':');
  const format = '--showformat=${source:Package}=${source:Version}';
  const { stdout: source } = await execa('dpkg-query', ['--show', format, owner]);
  const folder = await cached(`conformance/${source.replace('=', '@')}`, (path) => download(source, path));
  const archive = (await readdir(folder)).find((name) => name.includes('.orig.tar.'));
  if (!archive) throw new Error(`expected an upstream archive in ${folder}`);
  return join(folder, archive);
}

/** Uses the machine's Debian mirrors, with a source list and indexes of its own: the machine's apt settings stay as they are. */
async function download(source: string, folder: string): Promise<void> {
  const apt = join(folder, 'apt');
  await mkdir(join(apt, 'lists/partial'), { recursive: true });
  const line = 'deb-src $(REPO_URI) $(RELEASE) $(COMPONENT)';
  const mirrors = await execa('apt-get', ['indextargets', '--format', line, 'Origin: Debian'], {
    lines: true,
  });
  await writeFile(join(apt, 'sources.list'), [...new Set(mirrors.stdout), ''].join('\n'));
  const options = [
    `Dir::Etc::SourceList=${apt}/sources.list`,
    'Dir::Etc::SourceParts=/dev/null',
    `Dir::State::Lists=${apt}/lists`,
    `Dir::Cache=${apt}`,
  ].flatMap((option) => ['--option', option]);
  await execa('apt-get', [...options, 'update']);
  await execa('apt-get', [...options, 'source', '--download-only', source], { cwd: folder });
  await rm(apt, { recursive: true });
}
