// The login form, shown when the broker requires authentication.
// @ts-nocheck
import {Component, button, div, form, h1, p, small} from './dom.js';
import {takesPasswords} from './api.js';
import {field} from './action.js';
import {sentence} from './format.js';
import {logIn} from './session.js';

/** A browser sends no other header, and brokers take no longer one. */
const SENDABLE = /^[ -~]{1,16384}$/;
const BAD_TOKEN = 'This is not a token: it is too long, or has a character such as a curly quote. Paste only the token itself.';
const BAD_NAME = 'A user with a colon in the name can log in here only with a token.';

/** `why` is the broker's refusal. `done` is called once the user has entered credentials for the next calls. */
export class Login extends Component {
  state = {user: '', password: '', token: ''};

  submit = event => {
    event.preventDefault();
    const token = this.state.token.trim();
    const mistake = token ? !SENDABLE.test(token) && BAD_TOKEN : this.state.user.includes(':') && BAD_NAME;
    this.setState({mistake});
    if (!mistake) {
      logIn({...this.state, token});
      this.props.done();
    }
  };

  field = (name, title, more) => field(title, this.state[name], value => this.setState({[name]: value}), more);

  render({why}, {mistake}) {
    const passwords = takesPasswords();
    // Without credentials, the broker's advice is for programs.
    const refusal = mistake || (why?.message && why.reason !== 'NOT_LOGGED_IN' && sentence(why.message));
    return form({class: 'login', onSubmit: this.submit},
      h1('Log in'), p({class: 'faint'}, location.host),
      refusal && p({class: 'notice bad', role: 'status'}, refusal),
      passwords && this.field('user', 'User', {autocomplete: 'username', autofocus: true}),
      passwords && this.field('password', 'Password', {type: 'password', autocomplete: 'current-password'}),
      this.field('token', passwords ? 'Or a token' : 'Token',
        {type: 'password', autocomplete: 'off', autofocus: !passwords}),
      !passwords && p('A login by password needs HTTPS (http.tls), or a browser on the broker’s machine at localhost.'),
      div({class: 'actions'}, button({class: 'main'}, 'Log in')),
      small({class: 'faint'}, 'The login holds in all tabs, until you log out or close the last one.'));
  }
}
