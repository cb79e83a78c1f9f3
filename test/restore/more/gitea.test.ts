// A real Gitea: drilled at night, and restored from restic on a new machine by a user without root.
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { GITEA } from '../../applications/gitea/gitea.ts';
import { Project } from '../../applications/support/project.ts';
import { needs } from '../../support/needs.ts';
import { Hoster } from '../support/machines.ts';

test(
  'serves its repositories, also after `docker compose down` and `up`',
  needs('root', 'restic', 'micromamba'),
  async () => {
    await using project = await Project.open(GITEA);
    expect(await project.drill()).toMatch(/^recovered/);
    expect(await readFile(join(project.path, 'reports/latest/gitea/report.html'), 'utf8')).toMatch(
      /<pre>.* restore gitea<\/pre>/,
    );

    await using hoster = await Hoster.open();
    await execa('cp', ['-a', dirname(project.path), join(hoster.shared, 'kept')]);
    await hoster.link(
      /^images: (.*)/m.exec(await readFile(project.drillFile, 'utf8'))?.[1] ?? '',
      'gitea.tar',
    );
    const { root, ann } = await hoster.rent('new', 10);
    await root.ok(
      `cp -a /mnt/kept/* /srv; sed -i 's#^images:.*#images: /mnt/gitea.tar#; s#${dirname(project.path)}#/srv#g' /srv/gitea/drills/*.yml; chown -R ann: /srv`,
    );
    const records =
      'cd /srv/gitea; find reports -type f ! -path "*/restores/*" -exec md5sum {} + | sort; swarm-drill history --json';
    const before = await ann.ok(records);

    const said = await ann.ok(
      'docker load --input /mnt/tools.tar; cd /srv/gitea; swarm-drill restore gitea --yes',
    );
    expect(said).toMatch(/last drill: .* ago, of this backup: recovered/);
    expect(said).toMatch(/restore \.\/gitea: begun, .* in the last drill/);
    expect(said).toMatch(/pass +rows find their files/);
    expect(await ann.ok(records)).toBe(before);

    const clone = `curl -sf --retry 60 --retry-all-errors --retry-delay 1 -o /dev/null localhost:3000/owner/project-0
docker run --rm --network host --entrypoint sh gitea/gitea:1.25 -ec 'git clone -q http://localhost:3000/owner/project-0 /c; git -C /c rev-list --count HEAD'`;
    const commits = await ann.ok(clone);
    expect(Number(commits)).toBeGreaterThan(5);
    await ann.ok('cd /srv/gitea; docker compose down; docker compose up --detach');
    expect(await ann.ok(clone)).toBe(commits);
  },
);
