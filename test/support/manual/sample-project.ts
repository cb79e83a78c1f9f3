// The project that the pages of the manual are about: a shop with a compose file, and last week's backups of it in a restic repository at
// /srv/restic. They see the project at /srv/shop. /srv is a folder of its own in a mount namespace, so that commands run as they are printed, and nothing of this machine changes.
import { cp, mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { dumpOfFullShop } from '../../own-backup/support/full-shop.ts';
import { type ProgramResult, ROOT } from '../program.ts';

const DAY_MS = 86_400_000;
/** As `pg_dumpall --roles-only` prints it. */
const ROLES = `--
-- PostgreSQL database cluster dump
--

SET default_transaction_read_only = off;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;

--
-- Roles
--

CREATE ROLE reporting;
ALTER ROLE reporting WITH NOSUPERUSER INHERIT NOCREATEROLE NOCREATEDB NOLOGIN NOREPLICATION NOBYPASSRLS;
CREATE ROLE shop;
ALTER ROLE shop WITH SUPERUSER INHERIT CREATEROLE CREATEDB LOGIN REPLICATION BYPASSRLS;

--
-- PostgreSQL database cluster dump complete
--
`;
/** Of the shop, as docker names the folder of its volume. */
/** One pixel. A drill doubts pictures that have no known format. */
const PICTURE = 'R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7';
const UPLOADS = '/var/lib/docker/volumes/shop_uploads/_data';

export class SampleProject implements AsyncDisposable {
  /** Has `project`, in which people type, and `srv`, which they see as /srv. */
  readonly home: string;

  private constructor(home: string) {
    this.home = home;
  }

  /** @param nights of how many nights there is a backup */
  static async create({ nights = 3 }: { readonly nights?: number } = {}): Promise<SampleProject> {
    const sample = new SampleProject(await mkdtemp(join(tmpdir(), 'swarm-drill-manual-')));
    await cp(join(ROOT, 'fixtures/shop'), join(sample.home, 'project/deploy'), { recursive: true });
    await sample.write('project/package.json', '{ "name": "shop", "private": true }\n');
    await sample.write('project/ops/backup.env', 'RESTIC_PASSWORD=sample\n');
    for (const [name, target] of [
      ['swarm-drill', ROOT],
      ['.bin/swarm-drill', join(ROOT, 'entry/swarm-drill.mjs')],
    ] as const) {
      await mkdir(dirname(join(sample.home, 'project/node_modules', name)), { recursive: true });
      await symlink(target, join(sample.home, 'project/node_modules', name));
    }
    for (let night = nights; night > 0; night--)
      await sample.backUp(new Date(Date.now() - (night - 0.5) * DAY_MS), nights - night);
    return sample;
  }

  /** @param name below the home */
  async write(name: string, content: string): Promise<void> {
    await mkdir(dirname(join(this.home, name)), { recursive: true });
    await writeFile(join(this.home, name), content);
  }

  /** Adds the backup of one night. The shop grows by some orders and pictures a day. @param age of the shop, in days */
  async backUp(at: Date, age: number, dump = dumpOfFullShop({ orders: 20_000 + 30 * age })): Promise<void> {
    const day = at.toISOString().slice(0, 10);
    await rm(join(this.home, 'srv/dumps'), { recursive: true, force: true });
    await this.write(`srv/dumps/shop-${day}.sql`, dump);
    await this.write('srv/dumps/roles.sql', ROLES);
    const time = at.toISOString().slice(0, 19).replace('T', ' ');
    const { exitCode, stderr } = await this.run(`
      export RESTIC_PASSWORD=sample TZ=UTC
      # Only for this command, /var/lib has nothing but the volume.
      mount -t tmpfs tmpfs /var/lib
      mkdir -p ${UPLOADS}
      for picture in $(seq ${40 + age}); do echo ${PICTURE} | base64 -d >${UPLOADS}/$picture.jpg; done
      chown -R 1000:1000 ${UPLOADS}
      [ ! -e /srv/manifest.json.gz ] || mv /srv/manifest.json.gz /srv/dumps/
      touch -d '${at.toISOString()}' /srv/dumps/*
      [ -e /srv/restic ] || restic --quiet init --repo /srv/restic
      restic --quiet --no-cache --repo /srv/restic backup --host node-1 --time '${time}' /srv/dumps /srv/shop/deploy/db_password.txt ${UPLOADS}`);
    if (exitCode !== 0) throw new Error(`the sample has no backup: ${stderr}`);
  }

  /** Runs commands in the project as a person does, one after the other; the first that fails ends them. */
  async run(script: string, env: Readonly<Record<string, string>> = {}): Promise<ProgramResult> {
    const enter = `mount --make-rprivate / && mount --bind "$0/srv" /srv && mkdir -p /srv/shop && mount --bind "$0/project" /srv/shop && cd /srv/shop && exec bash -euo pipefail -c "$1"`;
    await mkdir(join(this.home, 'srv'), { recursive: true });
    const { exitCode, stdout, stderr } = await execa(
      'unshare',
      ['--mount', 'bash', '-c', enter, this.home, script],
      { env: { NO_COLOR: '1', ...env }, reject: false },
    );
    return { exitCode, stdout, stderr };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return rm(this.home, { recursive: true, force: true });
  }
}
