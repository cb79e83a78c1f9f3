// An application's project as its owner has it: a clone with the compose file, a store beside it, and the drill that `init` writes.
import { copyFile, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import type { Application } from './application.ts';
import type { Damage } from './damages.ts';
import { initDrill, runDrill } from './drill.ts';
import { copyNight, makeNights, type NightName } from './nights.ts';

export class Project implements AsyncDisposable {
  readonly path: string;
  readonly drillFile: string;
  /** The folder that `makeNights` returns. */
  readonly nights: string;
  readonly #home: string;
  readonly #application: Application;

  private constructor(application: Application, nights: string, home: string) {
    this.#application = application;
    this.#home = home;
    this.nights = nights;
    this.path = join(home, application.name);
    this.drillFile = join(this.path, `drills/${application.name}.drill.yml`);
  }

  /** Before its first drill: the store has one backup, that of the first night. */
  static async open(application: Application, damage?: Damage): Promise<Project> {
    const nights = await makeNights(application);
    const project = new Project(
      application,
      nights,
      await mkdtemp(join(tmpdir(), 'swarm-drill-application-')),
    );
    await project.#writeClone();
    await project.backUp('first', damage);
    await initDrill(project.path, application);
    return project;
  }

  async backUp(name: NightName, damage?: Damage): Promise<void> {
    const copy = join(this.#home, 'night');
    const store = join(this.#home, 'backup');
    const night = await copyNight(this.nights, name, copy);
    await damage?.(night, this.nights);
    await mkdir(store, { recursive: true });
    await this.#application.backUp(night, store);
    await rm(copy, { recursive: true });
  }

  async addExpectation(expectation: object): Promise<void> {
    const drill = parseDocument(await readFile(this.drillFile, 'utf8'));
    drill.addIn(['expect'], expectation);
    await writeFile(this.drillFile, drill.toString());
  }

  /** Runs the drill, which the project remembers for the next one. @returns `verdict: reason` */
  async drill(): Promise<string> {
    return (await runDrill(this.path, this.#application.name)).outcome;
  }

  /** The same, but returns the whole report. */
  async drillForReport(): Promise<Report> {
    return (await runDrill(this.path, this.#application.name)).report;
  }

  async #writeClone(): Promise<void> {
    await mkdir(this.path);
    const compose = join(import.meta.dirname, '..', this.#application.name, 'compose.yml');
    await copyFile(compose, join(this.path, 'compose.yml'));
    await this.#application.prepare?.(this.path, this.nights);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return rm(this.#home, { recursive: true, force: true });
  }
}

/** Returns the report of a project's first drill: nothing is known of earlier nights, and the store has one backup. */
export async function firstNight(application: Application, damage?: Damage): Promise<Report> {
  await using project = await Project.open(application, damage);
  return await project.drillForReport();
}
