// `fetch` through the proxy of HTTPS_PROXY, which Node.js takes with NODE_USE_ENV_PROXY=1 since 22.21 and 24.

/** As `fetch`, with the proxy also on older versions. */
export async function fetchWithProxy(url: string | URL, request: RequestInit): Promise<Response> {
  if (process.env['NODE_USE_ENV_PROXY'] !== '1' || process.allowedNodeEnvironmentFlags.has('--use-env-proxy'))
    return fetch(url, request);
  const undici = await import('undici');
  // The agent of one version of undici does not fit the `fetch` of another.
  const send = undici.fetch as unknown as (url: string | URL, request: object) => Promise<Response>;
  return send(url, { ...request, dispatcher: new undici.EnvHttpProxyAgent() });
}
