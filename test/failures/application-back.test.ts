// What worked before a failure has to work after it, and the application must not destroy its data when it starts again.
import { expect } from 'vitest';
import { AS_PROJECT, changing, green, red, testVariants, type Variant } from './support/variants.ts';

const restart = 'unless-stopped';
const SERVE = 'exec python3 -m http.server 8080 --directory /uploads';
/** The fixtures are loaded after the first start. */
const HAS_FIXTURES = 'test -e /uploads/invoices/1.txt';
const serveStatus = (status: number, port: number): string =>
  `python3 -c "import http.server as h; h.HTTPServer(('', ${port}), type('P', (h.BaseHTTPRequestHandler,), {'do_GET': lambda p: p.send_error(${status})})).serve_forever()"`;

/** @param start what the web service runs before its server */
const starting = (
  start: string,
  fields: object,
  expected: Variant['expected'],
  web: object = {},
): Variant => ({
  stack: changing({
    db: { restart },
    backup: { restart },
    web: { restart, command: ['sh', '-c', `${start}\n${SERVE}`], ...web },
  }),
  fields: { ...AS_PROJECT, ...fields },
  expected,
});

const POWER_CUT = { disaster: 'power-cut' };
const EMPTIES = `${HAS_FIXTURES} && : >/uploads/invoices/1.txt`;

await testVariants({
  // Port 9001 is a gateway that waits for longer than an error page may last, and port 9000 fails until then.
  // The application also empties files, which the drill allows.
  'slow-backend': starting(
    `${EMPTIES}
${HAS_FIXTURES} && end=$(($(date +%s) + 100))
python3 -c "import http.server as h, threading, time
for port, status in (9000, 500), (9001, 503):
  def get(p, status=status): p.send_response(status if time.time() < \${end:-0} else 200); p.end_headers()
  threading.Thread(target=h.HTTPServer(('', port), type('P', (h.BaseHTTPRequestHandler,), {'do_GET': get})).serve_forever).start()" &`.replaceAll(
      '$',
      '$$$$',
    ),
    { ...POWER_CUT, rewrites: ['uploads/invoices'] },
    { '.power-cut': green() },
  ),
  // Docker's own result of the health check would come after an hour.
  'emptied-and-unhealthy': starting(
    `${EMPTIES}; ${HAS_FIXTURES} && touch /broken`,
    { ...POWER_CUT, rto: '30s' },
    {
      '.power-cut': {
        ...red('data-destroyed', { subject: 'volume uploads', names: ['invoices/1.txt'] }),
        others: [{ code: 'health-not-back', is: 'fault', subject: 'web' }],
      },
    },
    { healthcheck: { test: 'test ! -e /broken', interval: '1h', start_period: '5s', start_interval: '1s' } },
  ),
  'never-worked': starting(
    `date >>/uploads/app.log; ${serveStatus(500, 9000)} &`,
    {},
    { '': green('db', 'uploads') },
    { healthcheck: { test: 'false', interval: '1s', retries: 1 } },
  ),
  'empties-rows': {
    stack(stack) {
      changing({ db: { restart }, backup: { restart }, web: { restart } })(stack);
      const update = `psql -h db -U shop -c 'UPDATE orders SET cents = 0'`;
      stack.services['worker'] = {
        image: 'postgres:17',
        init: true,
        restart,
        environment: { PGPASSWORD: 'not-a-real-password' },
        entrypoint: [
          'sh',
          '-c',
          `until pg_isready -h db; do sleep 0.2; done; ${update}; exec sleep infinity`,
        ],
      };
    },
    fields: { ...AS_PROJECT },
    expected: {
      '': {
        verdict: 'inconclusive',
        more: ({ reason }) => expect(reason).toContain('`rewrites: [ db/orders ]`'),
      },
    },
  },
});
