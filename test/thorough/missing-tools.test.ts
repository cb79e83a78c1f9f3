// What a store advises where its tool is missing: the package has this name, and brings the tool.
import { expect, test, vi } from 'vitest';
import { findStoreNeeds } from '../../src/sources/needs.ts';
import { openStore } from '../../src/sources/open.ts';
import type { StoreSource } from '../../src/sources/kinds.ts';
import { hintOf } from '../../src/support/errors.ts';
import { runProgram } from '../../src/support/program/command.ts';
import { followAdvice } from '../support/advice.ts';
import { runTool } from '../support/tools.ts';
import { needs } from '../support/needs.ts';

const hasPackages = runTool('apt-cache', ['show', 'restic'])?.exitCode === 0;

test.for<StoreSource>([{ restic: '/gone' }, { borg: '/gone' }, { archives: 's3://shop/gone' }])(
  'names a package that can be installed: %j',
  needs({ "apt's lists of packages": hasPackages }),
  async (source) => {
    const path = process.env['PATH'] ?? '';
    vi.stubEnv('PATH', '/nowhere');
    const missing: unknown = await openStore(source, { base: '/' })
      .then((store) => store.points())
      .then(
        () => 'no error',
        (error: unknown) => error,
      );
    vi.stubEnv('PATH', path);
    expect(missing).toMatchObject({ blame: 'usage' });
    // The jobs that `ci init` writes install it.
    const { packages } = await findStoreNeeds(source, '/');
    expect(hintOf(missing)).toContain(`apt-get install ${packages.join(' ')}\``);
    await followAdvice(missing, (command) => runProgram('sh', ['-euc', `${command} --simulate`]));
  },
);
