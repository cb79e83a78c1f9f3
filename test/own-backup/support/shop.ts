// A small shop in a folder of its own, with the backups that its owner has: the compose file, and what pg_dump and restic write.
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, utimes, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { stringify } from 'yaml';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import { postgresImage } from '../../../src/lab/image/recipes.ts';
import { type StandInImage, writeImageArchive } from '../../support/image-archive.ts';
import { ROOT } from '../../support/program.ts';
import { initRestic } from '../../support/restic.ts';

const PASSWORD = 'backup-secret';
export const DAY = 24 * 60 * 60_000;
export const daysAgo = (days: number): Date => new Date(Date.now() - days * DAY);

/** For `copies` of a drill that is not about them. */
export const IN_THE_SAFE = { '..': 'in the safe of the shop' };

export const COMPOSE = {
  services: {
    db: {
      image: 'postgres:17',
      environment: {
        POSTGRES_USER: 'shop',
        POSTGRES_DB: 'shop',
        POSTGRES_PASSWORD_FILE: '/run/secrets/db_password',
      },
      secrets: ['db_password'],
      volumes: ['db:/var/lib/postgresql/data', 'uploads:/srv/uploads'],
    },
  },
  volumes: { db: {}, uploads: {} },
  secrets: { db_password: { file: './db_password' } },
};

export class Shop implements AsyncDisposable {
  readonly path: string;
  /** What the nightly job backs up. */
  readonly data: string;

  private constructor(path: string) {
    this.path = path;
    this.data = join(path, 'srv');
  }

  /** Below the project, where drills have to be, and in a folder that Git ignores. */
  static async open(): Promise<Shop> {
    await mkdir(join(ROOT, 'reports'), { recursive: true });
    const shop = new Shop(await mkdtemp(join(ROOT, 'reports/shop-')));
    await shop.write('deploy/shop.yml', stringify(COMPOSE));
    await shop.write('deploy/db_password', 'db-secret');
    await shop.write('ops/backup.env', `RESTIC_PASSWORD=${PASSWORD}\n`);
    return shop;
  }

  /** @param changed when the file says that it was written */
  async write(name: string, content: string | Buffer, changed = new Date()): Promise<void> {
    const file = join(this.path, name);
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, content);
    await utimes(file, changed, changed);
  }

  /** Backs `srv` up with restic, as on that day and machine. */
  async backUp({
    to = 'backup',
    host = 'node-1',
    at = daysAgo(0.3),
  }: { readonly to?: string; readonly host?: string; readonly at?: Date } = {}): Promise<void> {
    const repository = join(this.path, to);
    const restic = (...args: string[]) =>
      execa('restic', ['--no-cache', '--repo', repository, ...args], {
        env: { RESTIC_PASSWORD: PASSWORD, TZ: 'UTC' },
      });
    if (!existsSync(join(repository, 'config'))) await initRestic(repository, PASSWORD);
    const time = at.toISOString().slice(0, 19).replace('T', ' ');
    await restic('backup', '--host', host, '--time', time, this.data);
  }

  /** The image of the database, and those of other services: no test asks a registry. */
  writeImages(...others: readonly StandInImage[]): Promise<void> {
    const database = {
      names: [COMPOSE.services.db.image],
      base: postgresImage,
      volumes: ['/var/lib/postgresql/data'],
      exposedPorts: ['5432/tcp'],
    };
    return writeImageArchive([database, ...others], join(this.path, 'images.tar'));
  }

  /** Writes an archive that lists the image of the database, and has none of its files: enough to look for it. */
  async listImages(): Promise<void> {
    await this.write('images/config.json', '{}');
    const saved = { Config: 'config.json', RepoTags: [COMPOSE.services.db.image], Layers: [] };
    await this.write('images/manifest.json', JSON.stringify([saved]));
    const files = ['manifest.json', 'config.json'];
    await execa('tar', ['-cf', join(this.path, 'images.tar'), '-C', join(this.path, 'images'), ...files]);
  }

  /** Writes the drill that the owner would write, with these changes. @returns its path */
  async writeDrill(name: string, changes: Partial<BackupDrillInput> = {}): Promise<string> {
    const drill: BackupDrillInput = {
      stack: { shop: '../deploy/shop.yml' },
      images: '../images.tar',
      copies: IN_THE_SAFE,
      from: { restic: '../backup', env: '../ops/backup.env' },
      restore: this.restoreAll,
      expect: [{ sql: 'select count(*) from orders', 'at-least': 100 }],
      rpo: '26h',
      ...changes,
    };
    await this.write(`drills/${name}.drill.yml`, stringify(drill));
    return join(this.path, `drills/${name}.drill.yml`);
  }

  /** The entries that bring back its data. */
  get restoreAll() {
    return {
      db: { postgres: `${this.data}/dumps/shop-*.sql` },
      uploads: { files: `${this.data}/volumes/shop_uploads/_data` },
    };
  }

  /** Fields of a drill that loads the newest dump of this folder of `srv`, and needs no uploads. */
  restoreDump(folder: string): Pick<BackupDrillInput, 'restore'> {
    const postgres = join(this.data, folder, 'shop-*.sql');
    return { restore: { db: { postgres }, uploads: { empty: 'this drill is about the database' } } };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return rm(this.path, { recursive: true, force: true });
  }
}
