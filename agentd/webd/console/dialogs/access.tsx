// SPDX-License-Identifier: Apache-2.0
// Users, passwords and tokens.
import { settings } from "../api/command";
import { request, type Request, type Schemas } from "../api/routes";
import { may, ROLES, session } from "../state/session";
import { action, type Action, type Actions } from "../ui/actions";
import { Check, Choices, Input, NameInput, NumberInput, Row, Select, type Values } from "../ui/fields";
import { Form, tell } from "../ui/Form";
import { open } from "../ui/Modal";
import { Copyable } from "../ui/parts";

type User = Pick<Schemas["User"], "name" | "role" | "groups" | "login" | "totp">;

const RIGHTS = ["Only looks", "Power and consoles", "Guests, storage, backups", "Also users and fencing"];
const isLimitable = (values: Values): boolean => ["viewer", "user"].includes(values.needed("role"));
const grantOf = (values: Values) => ({ role: values.text("role"), groups: values.text("groups")?.replaceAll(" ", "") ?? "all" });

function Grant({ user, values }: { user?: User; values: Values }): JSX.Element {
  return (
    <>
      <Choices legend="Role">
        {ROLES.map((role, index) => (
          <Check key={role} type="radio" name="role" value={role} label={role} hint={RIGHTS[index]} defaultChecked={role === (user?.role ?? "viewer")} />
        ))}
      </Choices>
      {isLimitable(values) && <Input label="Only the guests of these groups" name="groups" placeholder="all" defaultValue={user?.groups?.join(",")} />}
    </>
  );
}

function OldPassword(): JSX.Element | null {
  const isNeeded = !may("user_list") && session.value?.caller?.login;
  return isNeeded ? <Input label="Current password" name="old" type="password" autoComplete="current-password" required /> : null;
}

export function setPassword(name: string): Action {
  const requestOf = ({ exact }: Values) => ({
    ...request("user_password", { name }, { password: exact("password"), old_password: exact("old") }),
    words: [name],
  });
  async function checkSame({ exact }: Values): Promise<void> {
    if (exact("password") !== exact("again")) throw new Error("The two passwords differ.");
  }
  return action(
    "Set password",
    "user_password",
    <Form title={`Set the password of ${name}`} verb="Save" requests={requestOf} before={checkSame}>
      <OldPassword />
      <Input label="New password" name="password" type="password" autoComplete="new-password" required />
      <Input label="Repeat it" name="again" type="password" autoComplete="new-password" required hint={`This logs ${name} out everywhere.`} />
    </Form>,
  );
}

export const newUser = action(
  "New user",
  "user_create",
  <Form
    title="New user"
    verb="Create"
    after={(_, values) => open(setPassword(values.needed("name")).opens)}
    requests={(values) => ({
      ...request("user_create", {}, { name: values.needed("name"), ...grantOf(values) }),
      words: [values.needed("name"), ...settings(grantOf(values))],
    })}
  >
    {(values) => (
      <>
        <NameInput />
        <Grant values={values} />
      </>
    )}
  </Form>,
);

function switchCodes({ name, totp }: User): Action {
  const verb = totp ? "Turn off" : "Turn on";
  const requestOf = (values: Values): Request => ({
    ...request("user_totp", { name }, { remove: totp || undefined, old_password: values.exact("old") }),
    words: totp ? [name, "none"] : [name],
  });
  function showSecret(outcome: unknown): void {
    const { secret } = outcome as Schemas["Totp"];
    if (secret)
      tell(
        `The secret of ${name}`,
        <>
          <p>Enter it in an authenticator app. It is shown only now.</p>
          <Copyable text={secret} />
        </>,
      );
  }
  return action(
    `${verb} one-time codes`,
    "user_totp",
    <Form title={`${verb} one-time codes for ${name}`} verb={verb} requests={requestOf} after={showSecret}>
      <p>{totp ? "The password alone then logs in." : "Each login by password then also needs a code from an authenticator app (TOTP)."}</p>
      <OldPassword />
    </Form>,
  );
}

export function userActions(user: User): Actions {
  const { name } = user;
  return [
    action(
      "Change role",
      "user_set",
      <Form title={`Change the role of ${name}`} verb="Save" requests={(values) => request("user_set", { name }, grantOf(values))}>
        {(values) => <Grant user={user} values={values} />}
      </Form>,
    ),
    setPassword(name),
    !!user.login && switchCodes(user),
    action("New token", "token_create", <NewToken of={user} />),
    action(
      "Delete",
      "user_delete",
      <Form
        title={`Delete the user ${name}`}
        verb="Delete"
        requests={request("user_delete", { name })}
        loses={{ name, what: "The user's sessions and tokens end at once. Programs that use those tokens stop working." }}
      />,
    ),
  ];
}

function NewToken({ of = session.value?.caller }: { of?: User }): JSX.Element {
  function requestOf({ needed, text, number }: Values): Request {
    const [name, role, days] = [needed("name"), text("role"), number("days") ?? 0];
    const words = [`${of?.name}/${name}`, ...settings({ role, expires: `${days}d` })];
    return { ...request("token_create", {}, { user: of?.name, name, role, lifetime_s: days * 86_400 }), words };
  }
  function showSecret(outcome: unknown): void {
    tell(
      "The new token",
      <>
        <p>Copy it now. It is not shown again.</p>
        <Copyable text={(outcome as Schemas["NewToken"]).secret} />
      </>,
    );
  }
  return (
    <Form title={`New token of ${of?.name}`} verb="Create" requests={requestOf} after={showSecret}>
      <NameInput />
      <Row>
        <Select label="Role" name="role" options={ROLES.slice(0, ROLES.indexOf(of?.role ?? "") + 1)} defaultValue={of?.role} />
        <NumberInput label="Expires after (days)" name="days" required min={1} defaultValue={90} />
      </Row>
    </Form>
  );
}

export const newToken = action("New token", "token_create", <NewToken />);

export function revoke({ user, name }: Schemas["Token"]): Action {
  return action(
    "Revoke",
    "token_delete",
    <Form
      title={`Revoke the token ${user}/${name}`}
      verb="Revoke"
      requests={{ ...request("token_delete", { user, name }), words: [`${user}/${name}`] }}
      loses={{ name, what: "Programs that use it stop working at once." }}
    />,
  );
}
