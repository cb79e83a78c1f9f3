// GitHub and GitLab, as far as a comment needs them: what a job knows by its variables, and where the API has comments.
const environment = (name: string): string | undefined => process.env[name] || undefined;

export const SERVERS = {
  /**
   * See https://docs.github.com/actions/reference/variables-reference: `GITHUB_REF` names the pull request of its events. It is an issue in
   * https://docs.github.com/rest/issues/comments.
   */
  'github-comment': {
    request: 'a pull request of GitHub',
    token: 'GITHUB_TOKEN',
    api: () => environment('GITHUB_API_URL') ?? 'https://api.github.com',
    project: () => environment('GITHUB_REPOSITORY'),
    number: () => /^refs\/pull\/(\d+)\//.exec(environment('GITHUB_REF') ?? '')?.[1],
    headers: (token: string) => ({ accept: 'application/vnd.github+json', authorization: `Bearer ${token}` }),
    comments: (project: string, number: number) => `/repos/${project}/issues/${number}/comments`,
    update: { method: 'PATCH', path: (project: string) => `/repos/${project}/issues/comments` },
    order: '',
    /** The token of a job belongs to a program without a login that it may ask for. */
    hasNamelessTokens: true,
  },
  /** See https://docs.gitlab.com/ci/variables/predefined_variables and https://docs.gitlab.com/api/notes/#merge-requests. */
  'gitlab-comment': {
    request: 'a merge request of GitLab',
    token: 'GITLAB_TOKEN',
    api: () => environment('CI_API_V4_URL') ?? 'https://gitlab.com/api/v4',
    project: () => environment('CI_PROJECT_ID'),
    number: () => environment('CI_MERGE_REQUEST_IID'),
    headers: (token: string) => ({ 'private-token': token }),
    comments: notesOf,
    update: { method: 'PUT', path: notesOf },
    order: '&sort=asc',
    hasNamelessTokens: false,
  },
} as const;

function notesOf(project: string, number: number): string {
  return `/projects/${encodeURIComponent(project)}/merge_requests/${number}/notes`;
}
