import { render } from 'preact';
import 'uplot/dist/uPlot.min.css';
import './styles/theme.css';
import './styles/parts.css';
import './styles/pages.css';
import './styles/causes.css';
import './styles/alert.css';
import './styles/dashboard-list.css';
import './styles/objectives.css';
import './styles/phone.css';
import './styles/logs.css';
import './styles/code.css';
import { App } from './shell/app.tsx';

document.body.replaceChildren();
render(<App />, document.body);
