// The program that asks a port for its pages, with servers on this machine.
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createPlainServer, type AddressInfo, type Server } from 'node:net';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { type AskedPort, PROGRAM } from '../../../src/pipeline/verify/application/services/ask-pages.ts';

async function ask(server: Server, { patience = 0, pages = 40 } = {}): Promise<AskedPort> {
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const ports = [
    {
      address: '127.0.0.1',
      port,
      timeout: 2,
      failsFrom: 500,
      patience: { failure: patience, gateway: patience, silence: 0 },
    },
  ];
  const input = JSON.stringify({ host: 'localhost', ports, pages, seconds: 20 });
  const { stdout } = await execa('python3', ['-I', '-c', PROGRAM], { input });
  return (JSON.parse(stdout) as [AskedPort])[0];
}

const site = (answer: (request: IncomingMessage) => string | number | URL): Server =>
  createServer((request: IncomingMessage, response: ServerResponse) => {
    const page = answer(request);
    if (page instanceof URL) response.writeHead(302, { location: page.href }).end();
    else if (typeof page === 'number') response.writeHead(page).end(`Error at ${Date.now()}`);
    else response.writeHead(200, { 'content-type': 'text/html' }).end(page);
  });

test("follows the application to production's name, and asks only its own pages and pictures, with GET", async () => {
  const asked = new Set<string>();
  const { status, pages } = await ask(
    site(({ method, url, headers }) => {
      asked.add(`${method} ${headers.host}`);
      if (headers['x-forwarded-proto'] !== 'https') return new URL('https://wiki.example/start');
      if (url === '/start')
        return '<a href="/a#top">a</a><a href="mailto:a@b.example"></a><a href="https://other.example/x"></a><img src="Grüße 1.jpg"><form action="/delete" method="post">';
      return url === '/a'
        ? '<a href="https://wiki.example/b?x=1&amp;y=2">b</a><a href="http://[">'
        : url === '/b?x=1&y=2'
          ? 500
          : 404;
    }),
  );
  expect({ status, pages }).toEqual({
    status: 200,
    pages: { '/a': 200, '/Grüße 1.jpg': 404, '/b?x=1&y=2': 500 },
  });
  expect([...asked]).toEqual(['GET localhost', 'GET wiki.example']);
});

test('asks a limited number of pages of a site without an end, and the same ones each time', async () => {
  const endless = () =>
    site(({ url }) => [1, 2, 3].map((link) => `<a href="${url}${link}/">more</a>`).join(''));
  const [first, second] = [await ask(endless(), { pages: 10 }), await ask(endless(), { pages: 10 })];
  expect(Object.keys(first.pages)).toHaveLength(10);
  expect(second.pages).toEqual(first.pages);
});

test('waits for an application behind a proxy', async () => {
  let requests = 0;
  expect(
    await ask(
      site(() => (++requests < 3 ? 502 : 'up')),
      { patience: 30 },
    ),
  ).toMatchObject({ status: 200 });
  expect(await ask(site(() => 500))).toMatchObject({ status: 500 });
});

test('takes a redirect to a single sign-on for an answer', async () => {
  const server = site(({ url }) => (url === '/' ? new URL('https://sso.example/authorize') : 404));
  expect(await ask(server)).toMatchObject({ status: 302, pages: {} });
});

test.each([
  ['greets', 'SSH-2.0-OpenSSH\r\n'],
  ['says nothing', ''],
])('has no status for a port that %s', async (_, greeting) => {
  const server = createPlainServer(
    (socket) =>
      void socket
        .on('error', () => undefined)
        .resume()
        .write(greeting),
  );
  expect(await ask(server)).toMatchObject({ status: null });
});
