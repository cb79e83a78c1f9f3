// swarm-drill as a package of another project: packed and installed with npm, in a directory with a space in its path.
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { withLock } from '../../src/support/lock.mjs';
import { type ProgramResult, ROOT } from './program.ts';

export class InstalledPackage implements AsyncDisposable {
  /** The project's directory. */
  readonly home: string;

  /** What `npm install` printed as warnings. */
  warnings = '';
  readonly #env: Readonly<Record<string, string>>;

  private constructor(home: string, env: Readonly<Record<string, string>>) {
    this.home = home;
    this.#env = env;
  }

  /** Returns a project with one drill, `letters`. @param env for npm and all that runs there */
  static async create(env: Readonly<Record<string, string>> = {}): Promise<InstalledPackage> {
    const home = await mkdtemp(join(tmpdir(), 'swarm drill '));
    const project = new InstalledPackage(home, env);
    // What `npm init` writes; the drills are modules nevertheless.
    await writeFile(join(home, 'package.json'), '{ "name": "shop", "type": "commonjs" }');
    await project.install(await project.#pack());
    await cp(join(ROOT, 'test/fixtures/project'), home, { recursive: true });
    return project;
  }

  /** Returns a project with nothing but the package. @param source `git` installs the last commit, not the working tree */
  static async inEmptyDirectory(source: 'tarball' | 'git', env = {}): Promise<InstalledPackage> {
    const project = new InstalledPackage(await mkdtemp(join(tmpdir(), 'swarm drill ')), env);
    const address = source === 'git' ? `git+${pathToFileURL(ROOT).href}` : await project.#pack();
    // Without a prefix, npm would use any parent directory that has node_modules.
    await project.install('--save-dev', '--prefix', '.', address);
    return project;
  }

  async #pack(): Promise<string> {
    // Packing writes dist/ again, which another test may be packing.
    const { stdout } = await withLock(join(ROOT, 'dist'), () =>
      execa('npm', ['pack', '--silent', '--pack-destination', this.home], { cwd: ROOT }),
    );
    return `./${stdout.split('\n').at(-1)}`;
  }

  async install(...args: string[]): Promise<void> {
    const options = ['--no-audit', '--no-fund', '--prefer-offline'];
    const { stderr } = await execa('npm', ['install', ...options, ...args], {
      cwd: this.home,
      env: this.#env,
    });
    this.warnings = stderr;
  }

  /** Runs `npx swarm-drill` with these arguments. */
  swarmDrill(...args: string[]): Promise<ProgramResult> {
    return this.run('npx', 'swarm-drill', ...args);
  }

  async run(file: string, ...args: string[]): Promise<ProgramResult> {
    const { exitCode, stdout, stderr } = await execa(file, args, {
      cwd: this.home,
      env: { NO_COLOR: '1', ...this.#env },
      reject: false,
    });
    return { exitCode, stdout, stderr };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await rm(this.home, { recursive: true, force: true });
  }
}
