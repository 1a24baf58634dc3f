import { useState } from 'preact/hooks';
import { signIn } from '../client/http.ts';
import { Button, Form, Tabs } from '../ui/controls.tsx';
import { Notice } from '../ui/states.tsx';

const ways = [
  ['password', 'Password'],
  ['token', 'Token'],
] as const;

export function SignIn() {
  const [way, setWay] = useState('password');
  const [name, setName] = useState('');
  const [secret, setSecret] = useState('');
  const [problem, setProblem] = useState('');
  const hasName = way === 'password';
  // The rest of the server's message is about headers.
  const submit = () =>
    void signIn(hasName ? name : '', secret).catch((error: Error) => setProblem(error.message.split('; send ')[0]!));
  return (
    <main class="sign-in">
      <Form class="panel fields" onSubmit={submit}>
        <h1 class="brand">
          <img src="console/icon.svg" alt="" /> Sign in to SignalDB
        </h1>
        <Tabs value={way} options={ways} onChange={setWay} />
        {hasName && (
          <label>
            User name{' '}
            <input
              type="text"
              required
              autocomplete="username"
              value={name}
              onInput={(event) => setName(event.currentTarget.value)}
            />
          </label>
        )}
        <label>
          {hasName ? 'Password' : 'Token'}
          <input
            type="password"
            required
            autocomplete="current-password"
            value={secret}
            onInput={(event) => setSecret(event.currentTarget.value)}
          />
        </label>
        {problem && <Notice tone="bad">Not signed in: {problem}.</Notice>}
        <Button kind="primary">Sign in</Button>
      </Form>
    </main>
  );
}
