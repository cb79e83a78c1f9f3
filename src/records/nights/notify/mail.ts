// Mail through an SMTP server that the user names.
import { DrillError, reasonOf } from '../../../support/errors.ts';
import { readText } from '../../../support/read-text.ts';
import type { TargetOf } from './config.ts';
import { type Sending, TemporaryFailure } from './http.ts';
import { toLines } from './text.ts';

const PORTS = { implicit: 465, starttls: 587, none: 25 } as const;
const NO_TLS = 'the server does not use implicit TLS on this port: change `tls` or `port`';

/** @throws TemporaryFailure unless the server refused for good, or only some of the recipients: the others have the mail */
export async function sendMail(
  target: TargetOf<'mail'>,
  { message, secrets, limit }: Sending,
): Promise<void> {
  const { host, tls, port = PORTS[tls], user, from, to, ca } = target;
  const password = await secrets.read('password');
  const certificates = ca === undefined ? undefined : await readText(secrets.pathOf(ca));
  // Only now: it has forty files, and most runs send no mail.
  const { createTransport } = await import('nodemailer');
  const transport = createTransport({
    host,
    port,
    secure: tls === 'implicit',
    requireTLS: tls === 'starttls',
    ignoreTLS: tls === 'none',
    ...(certificates !== undefined && { tls: { ca: certificates } }),
    ...(user !== undefined && password !== undefined && { auth: { user, pass: password } }),
    connectionTimeout: limit * 1000,
    greetingTimeout: limit * 1000,
    socketTimeout: limit * 1000,
    dnsTimeout: limit * 1000,
    disableFileAccess: true,
    disableUrlAccess: true,
  });
  let refused: string[];
  try {
    const { rejectedErrors = [] } = await transport.sendMail({
      from,
      to: [...to],
      subject: message.title,
      text: `${[message.title, '', ...toLines(message)].join('\n')}\n`,
      headers: { 'Auto-Submitted': 'auto-generated' },
    });
    refused = rejectedErrors.map(({ recipient, response }) => `${recipient}: ${response}`);
  } catch (error) {
    const reason = reasonOf(error).replace(/^.*wrong version number.*$/, NO_TLS);
    // The server would answer the same to the same mail.
    const { permanent, code, responseCode } = error as {
      permanent?: boolean;
      code?: string;
      responseCode?: number;
    };
    const isFinal = permanent === true || (code === 'EENVELOPE' && responseCode === undefined);
    throw isFinal ? new DrillError(reason, { code: 'not-delivered' }) : new TemporaryFailure(reason);
  } finally {
    transport.close();
  }
  if (refused.length > 0)
    throw new DrillError(`the server refused ${refused.join('; ')}`, { code: 'not-delivered' });
}
