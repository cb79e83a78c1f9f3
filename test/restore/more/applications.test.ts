// A real application: drilled at night, and restored on a new machine by a user without root.
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { GITEA } from '../../applications/gitea/gitea.ts';
import { Project } from '../../applications/support/project.ts';
import { outcome } from '../../compose/support/projects.ts';
import { needs } from '../../support/needs.ts';
import { Hoster } from '../support/machines.ts';

/** Returns a new machine with the project and its backup in /srv. */
async function rentFor(hoster: Hoster, { path, drillFile }: Project) {
  await execa('cp', ['-a', dirname(path), join(hoster.shared, 'kept')]);
  await hoster.link(/^images: (.*)/m.exec(await readFile(drillFile, 'utf8'))?.[1] ?? '', 'images.tar');
  const machine = await hoster.rent('new', 10);
  await machine.root.ok(`cp -a /mnt/kept/* /srv; docker load --input /mnt/tools.tar
sed -i 's#^images:.*#images: /mnt/images.tar#; s#${dirname(path)}#/srv#g' /srv/*/drills/*.yml; chown -R ann: /srv`);
  return machine;
}

test(
  'Gitea serves its repositories, also after `docker compose down` and `up`',
  needs('root', 'restic', 'micromamba'),
  async () => {
    await using project = await Project.open(GITEA);
    const report = await project.drillForReport();
    expect(outcome(report)).toMatch(/^recovered/);
    expect(report.stored?.restoreForecast?.refusals).toEqual([]);
    // The forecast does not count as recovery time.
    expect(report.steps).toContainEqual(
      expect.objectContaining({
        name: 'check whether a real restore could use this backup',
        phase: 'backup',
      }),
    );
    expect(await readFile(join(project.path, 'reports/latest/gitea/report.html'), 'utf8')).toMatch(
      /<pre>.* restore gitea<\/pre>/,
    );

    await using hoster = await Hoster.open();
    const { ann } = await rentFor(hoster, project);
    const records =
      'cd /srv/gitea; find reports -type f ! -path "*/restores/*" -exec md5sum {} + | sort; swarm-drill history --json';
    const before = await ann.ok(records);

    const said = await ann.ok('cd /srv/gitea; swarm-drill restore gitea --yes');
    expect(said).toMatch(/last drill: .* ago, of this backup: recovered/);
    expect(said).toMatch(/restore \.\/gitea: begun, .* in the last drill/);
    expect(said).toMatch(/pass +files referenced in the database exist/);
    expect(await ann.ok(records)).toBe(before);

    const clone = `curl -sf --retry 60 --retry-all-errors --retry-delay 1 -o /dev/null localhost:3000/owner/project-0
docker run --rm --network host --entrypoint sh gitea/gitea:1.25 -ec 'git clone -q http://localhost:3000/owner/project-0 /c; git -C /c rev-list --count HEAD'`;
    const commits = await ann.ok(clone);
    expect(Number(commits)).toBeGreaterThan(5);
    await ann.ok('cd /srv/gitea; docker compose down; docker compose up --detach');
    expect(await ann.ok(clone)).toBe(commits);
  },
);
