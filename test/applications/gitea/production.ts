// Fills Gitea through its API and with git: repositories, issues with attachments, and a webhook that SECRET_KEY encrypts.
import { readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { ask, type Day, Production } from '../support/production.ts';
import { GITEA_IMAGE, POSTGRES_IMAGE } from './image.ts';

const SERVER = 'http://127.0.0.1:3000';
const began = Math.floor(Date.now() / 1000);

const production = await Production.open();
const db = await production.container('db', POSTGRES_IMAGE, {
  env: {
    POSTGRES_USER: 'gitea',
    POSTGRES_PASSWORD: 'db-secret',
    PGUSER: 'gitea',
    PGHOST: 'db',
    PGPASSWORD: 'db-secret',
  },
});
const server = await production.container('server', GITEA_IMAGE, {
  mounts: { '/data': production.files },
  env: {
    HOME: '/data/git',
    GITEA__database__DB_TYPE: 'postgres',
    GITEA__database__HOST: 'db:5432',
    GITEA__database__NAME: 'gitea',
    GITEA__database__USER: 'gitea',
    GITEA__database__PASSWD: 'db-secret',
    // From here on, they are only in app.ini.
    GITEA__server__ROOT_URL: 'https://git.example.org/',
    GITEA__security__INSTALL_LOCK: 'true',
    GITEA__security__SECRET_KEY: 'the-key-of-production',
  },
});
const gitea = (line: string) => server.run(['gitea', ...line.split(' ')], { user: 'git' });

await db.start(() => db.run(['pg_isready']));
await server.start(() => ask(`${SERVER}/api/healthz`));
await gitea('admin user create --admin --username owner --password owner-secret --email owner@example.org');
const token = (await gitea('admin user generate-access-token --username owner --scopes all --raw')).trim();
await writeFile(join(production.out, 'token'), token);

await production.live({ work, dump: () => db.run(['pg_dump']) });
process.exit();

/** A new repository each week, and commits and an issue on each day. */
async function work(day: Day): Promise<void> {
  const name = `project-${Math.floor(day.number / 7)}`;
  if (day.number % 7 === 0) await post('user/repos', { name, default_branch: 'main' });
  if (day.number === 0) await addWebhook(name);
  // git keeps a push of 100 objects or more as a pack.
  await push(name, day, day.number === 0 ? 40 : 2);
  await openIssue(name, day);
  await gitea('manager flush-queues');
  await dateNewRows(day.time);
}

async function post(path: string, body: object): Promise<unknown> {
  const headers = { authorization: `token ${token}` };
  const content =
    body instanceof FormData
      ? { headers, body }
      : { headers: { ...headers, 'content-type': 'application/json' }, body: JSON.stringify(body) };
  return (await ask(`${SERVER}/api/v1/${path}`, { method: 'POST', ...content })).json();
}

function addWebhook(repository: string): Promise<unknown> {
  return post(`repos/owner/${repository}/hooks`, {
    type: 'gitea',
    active: false,
    authorization_header: 'Bearer webhook-secret',
    config: { url: 'https://builds.example.org/hook', content_type: 'json' },
  });
}

async function push(repository: string, { number, time }: Day, commits: number): Promise<void> {
  const script = `
    git init --quiet --initial-branch=main /tmp/${repository} && cd /tmp/${repository}
    export GIT_AUTHOR_DATE=${time.toISOString()} GIT_COMMITTER_DATE=${time.toISOString()}
    for step in $(seq ${commits}); do
      echo "Day ${number}, step $step" >>README.md
      seq "$step" 7 3000 >"table-${number}-$step.txt"
      git add . && git -c user.name=Owner -c user.email=owner@example.org commit --quiet --message "Add table $step"
    done
    git push --quiet http://owner:${token}@127.0.0.1:3000/owner/${repository}.git main`;
  await server.run(['bash', '-e'], { input: script });
}

async function openIssue(repository: string, day: Day): Promise<void> {
  const issues = `repos/owner/${repository}/issues`;
  const issue = { title: `Findings of day ${day.number}`, body: 'See the attachments.' };
  const { number } = (await post(issues, issue)) as { number: number };
  for (const upload of day.uploads) {
    const form = new FormData();
    form.set('attachment', new Blob([await readFile(join(production.uploads, upload))]), basename(upload));
    await post(`${issues}/${number}/assets`, form);
  }
}

/** faketime has no effect on programs in Go. Gitea keeps its times as seconds, in columns such as `created_unix`. */
async function dateNewRows(time: Date): Promise<void> {
  const input = `
    SELECT format('UPDATE %I SET %I = ${time.getTime() / 1000} WHERE %2$I >= ${began}', table_name, column_name)
    FROM information_schema.columns WHERE table_schema = 'public' AND column_name LIKE '%unix' \\gexec`;
  await db.run(['psql', '--quiet', '--set=ON_ERROR_STOP=1'], { input });
}
