// An OpenID Connect provider on loopback, which the class OidcProvider starts and controls through /test/*.
// Arguments: the port, and the folder with server.pem and server.key.
import { createPrivateKey, generateKeyPairSync, sign } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { json, text } from 'node:stream/consumers';
import Provider from 'oidc-provider';

const [port, folder] = process.argv.slice(2);
const issuer = `https://localhost:${port}`;
const RESOURCE = 'urn:leveret:broker';
const SCOPES = 'openid profile';
const SECRET = 'client-secret-of-the-tests';
const PASSWORD = 'password-of-the-tests';

const state = { accounts: {}, redirects: [], lifetime: 3600, isDown: false };
let keyCount = 0;
let keyFetches = 0;
/** The first one signs. */
let keys = [newKey()];
let provider = newProvider();

function newKey() {
  const { privateKey } = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  return { ...createPrivateKey(privateKey).export({ format: 'jwk' }), kid: `key-${++keyCount}`, alg: 'RS256', use: 'sig' };
}

// The provider's own pages load fonts from the internet.
const page = (title, body) => `<!doctype html><html lang="en"><title>${title}</title><h1>${title}</h1>${body}</html>`;

function clients() {
  const browser = {
    grant_types: ['authorization_code', 'refresh_token'],
    redirect_uris: state.redirects,
    post_logout_redirect_uris: state.redirects,
  };
  const services = Object.keys(state.accounts).map((name) => ({
    client_id: name, client_secret: SECRET, grant_types: ['client_credentials'], response_types: [], redirect_uris: [],
  }));
  return state.redirects.length === 0 ? services : [
    ...services,
    { ...browser, client_id: 'public-ui', token_endpoint_auth_method: 'none' },
    { ...browser, client_id: 'confidential-ui', client_secret: SECRET },
  ];
}

/** Every client has the user's consent. */
async function loadExistingGrant({ oidc }) {
  const id = oidc.session.grantIdFor(oidc.client.clientId);
  const known = id && await oidc.provider.Grant.find(id);
  if (known) {
    return known;
  }
  const grant = new oidc.provider.Grant({ clientId: oidc.client.clientId, accountId: oidc.session.accountId });
  grant.addOIDCScope(`${SCOPES} offline_access`);
  grant.addResourceScope(RESOURCE, SCOPES);
  await grant.save();
  return grant;
}

function newProvider() {
  const lifetime = () => state.lifetime;
  const made = new Provider(issuer, {
    clients: clients(),
    jwks: { keys: structuredClone(keys) },
    cookies: { keys: ['cookie-key-of-the-tests'] },
    claims: { openid: ['sub'], profile: ['name'] },
    pkce: { required: () => true },
    findAccount: (ctx, sub) => state.accounts[sub] && { accountId: sub, claims: () => ({ sub, name: sub }) },
    loadExistingGrant,
    issueRefreshToken: (ctx, client) => client.grantTypeAllowed('refresh_token'),
    ttl: {
      AccessToken: lifetime, ClientCredentials: lifetime, IdToken: 3600, RefreshToken: 3600, Grant: 3600, Interaction: 3600, Session: 3600,
    },
    formats: { customizers: { jwt: (ctx, token, jwt) => { Object.assign(jwt.payload, state.accounts[jwt.payload.sub]); } } },
    renderError: (ctx, out) => {
      ctx.type = 'text';
      ctx.body = JSON.stringify(out);
    },
    features: {
      devInteractions: { enabled: false },
      // It takes no access token that has an audience.
      userinfo: { enabled: false },
      clientCredentials: { enabled: true },
      resourceIndicators: {
        enabled: true,
        defaultResource: () => RESOURCE,
        useGrantedResource: () => true,
        getResourceServerInfo: () => ({ scope: SCOPES, audience: 'rabbitmq', accessTokenFormat: 'jwt' }),
      },
      rpInitiatedLogout: {
        enabled: true,
        logoutSource: (ctx, form) => {
          ctx.body = page('Sign out', `${form}<button id="logout" form="op.logoutForm" name="logout" value="yes">Sign out</button>`);
        },
        postLogoutSuccessSource: (ctx) => { ctx.body = page('Signed out', ''); },
      },
    },
  });
  ['server_error', 'grant.error', 'authorization.error', 'end_session.error']
    .forEach((event) => made.on(event, (ctx, error) => console.error(event, error)));
  return made;
}

async function logIn(request, response) {
  const form = new URLSearchParams(request.method === 'POST' ? await text(request) : '');
  if (state.accounts[form.get('login')] && form.get('password') === PASSWORD) {
    await provider.interactionFinished(request, response, { login: { accountId: form.get('login') }, consent: {} });
  } else {
    response.writeHead(200, { 'content-type': 'text/html' }).end(page('Sign in', `<form method="post">
      <input name="login" aria-label="Name"><input name="password" type="password" aria-label="Password">
      <button id="sign-in">Sign in</button></form>`));
  }
}

const controls = {
  set(changes) {
    Object.assign(state, changes);
  },
  account({ name, claims }) {
    const isNew = !state.accounts[name];
    state.accounts[name] = claims;
    provider = isNew ? newProvider() : provider;
  },
  redirects({ uris }) {
    state.redirects = uris;
    provider = newProvider();
  },
  rotate({ keepsOld }) {
    keys = [newKey(), ...(keepsOld ? keys : [])];
    provider = newProvider();
  },
  sign({ header, claims }) {
    const signed = [{ alg: 'RS256', typ: 'at+jwt', kid: keys[0].kid, ...header }, claims]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
    return `${signed}.${sign('sha256', Buffer.from(signed), { key: keys[0], format: 'jwk' }).toString('base64url')}`;
  },
  fetches: () => keyFetches,
};

async function handle(request, response) {
  if (request.url.startsWith('/test/')) {
    response.end(String(controls[request.url.slice('/test/'.length)](await json(request)) ?? ''));
  } else if (state.isDown) {
    response.writeHead(503).end();
  } else if (request.url.startsWith('/interaction/')) {
    await logIn(request, response);
  } else {
    keyFetches += request.url === '/jwks' ? 1 : 0;
    await provider.callback()(request, response);
  }
}

const server = createServer({ cert: readFileSync(`${folder}/server.pem`), key: readFileSync(`${folder}/server.key`) }, (request, response) => {
  handle(request, response).catch((error) => {
    console.error(error);
    response.writeHead(500).end(String(error));
  });
});
// A client could otherwise send a POST just as its idle connection closes.
server.keepAliveTimeout = 0;
server.listen(Number(port), '127.0.0.1');

// It ends with the test's process, however that ends.
process.stdin.on('end', () => process.exit()).resume();
