// A comment on a pull or merge request that every run updates, so that a branch with many runs has one comment and not many.
import { z } from 'zod';
import { SERVERS } from './comment-servers.ts';
import { targetName, type TargetOf } from './config.ts';
import { type HttpRequest, NotApplicable, request, type Sending, TemporaryFailure } from './http.ts';
import { toMarkdown } from './text.ts';

const PAGE_SIZE = 100;
/** A request with more comments has had them from people, and its own is found in the first thousand or added again. */
const MOST_PAGES = 10;

/** GitHub has a `login`, GitLab a `username`. */
const User = z.object({
  login: z.string().optional(),
  username: z.string().optional(),
  type: z.string().optional(),
});
const Comments = z.array(
  z.object({ id: z.int(), body: z.string().nullish(), user: User.nullish(), author: User.optional() }),
);

/** @throws as `sendWebhook`; NotApplicable outside of a job for such a request */
export async function sendComment(
  target: TargetOf<'github-comment' | 'gitlab-comment'>,
  sending: Sending,
): Promise<void> {
  const server = SERVERS[target.kind];
  const project = target.project ?? server.project();
  const number = target.number ?? Number(server.number() ?? 0);
  if (project === undefined || number === 0) throw new NotApplicable(`this run is not for ${server.request}`);
  const token = (await sending.secrets.read('token', server.token)) ?? '';
  const api = (target.api ?? server.api()).replace(/\/+$/, '');
  const headers = { 'content-type': 'application/json', ...server.headers(token) };
  const send: Send = async (method, path, content) => {
    const body = content && { body: JSON.stringify(content) };
    const url = new URL(`${api}${path}`);
    return JSON.parse(await request({ url, method, headers, ...body }, sending)) as unknown;
  };
  const marker = `<!-- swarm-drill: ${targetName(target).replaceAll(/[^\w .-]/g, '')} -->`;
  const body = `${marker}\n${toMarkdown(sending.message)}`;
  const comments = server.comments(project, number);
  const me = await whoAmI(send, server);
  const own = await findOwn(send, `${comments}?per_page=${PAGE_SIZE}${server.order}`, marker, me);
  const { method, path } = server.update;
  await (own === undefined
    ? send('POST', comments, { body })
    : send(method, `${path(project, number)}/${own}`, { body }));
}

type Send = (method: HttpRequest['method'], path: string, content?: object) => Promise<unknown>;

/** Returns the name of the token's owner; undefined if it has none. */
async function whoAmI(send: Send, { hasNamelessTokens }: (typeof SERVERS)[keyof typeof SERVERS]) {
  const user = await send('GET', '/user').catch((error: unknown) => {
    // Without an answer its own comment would not be found, and there would be a second one.
    if (!hasNamelessTokens || error instanceof TemporaryFailure) throw error;
    return null;
  });
  return nameOf(User.safeParse(user).data);
}

const nameOf = (user: z.infer<typeof User> | undefined): string | undefined => user?.login ?? user?.username;

/** A comment of another author is never updated, even if it starts with the same marker: anyone can write one. */
async function findOwn(send: Send, comments: string, marker: string, me: string | undefined) {
  for (let number = 1; number <= MOST_PAGES; number++) {
    const page = Comments.parse(await send('GET', `${comments}&page=${number}`));
    const own = page.find(({ body, user, author }) => {
      const by = user ?? author;
      return body?.startsWith(marker) && (me === undefined ? by?.type === 'Bot' : nameOf(by) === me);
    });
    if (own) return own.id;
    if (page.length < PAGE_SIZE) return undefined;
  }
  return undefined;
}
