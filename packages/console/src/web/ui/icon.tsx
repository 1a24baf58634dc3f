const paths = {
  services: 'M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h6v6h-6z',
  traces: 'M3 5h12M7 10h13M10 15h6M13 20h8',
  logs: 'M4 6h1M9 6h11M4 12h1M9 12h11M4 18h1M9 18h7',
  metrics: 'M4 4v16h16M8 15l4-5 3 3 5-7',
  sql: 'M4 6c0-4 16-4 16 0s-16 4-16 0v12c0 4 16 4 16 0V6M4 12c0 4 16 4 16 0',
  pipelines: 'M3 9h5v6H3zM16 3h5v6h-5zM16 15h5v6h-5zM8 12h4M16 6h-4v12h4',
  schemas: 'M12 3l9 5-9 5-9-5zM3 12l9 5 9-5M3 16l9 5 9-5',
  usage: 'M11 4a8.500 8.500 0 1 0 9 9h-9zM15 3v6h6a7 7 0 0 0-6-6z',
  queries: 'M6 3h12M6 21h12M7 3v4l10 10v4M17 3v4L7 17v4',
  system: 'M4 4h16v7H4zM4 13h16v7H4zM8 7.500h.1M8 16.500h.1',
  dashboards: 'M4 4h7v9H4zM15 4h5v5h-5zM4 17h7v3H4zM15 13h5v7h-5z',
  addPanel: 'M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM17 13.500v7M13.500 17h7',
  edit: 'M4 20l1-5L16 4l4 4L9 19zM13.500 6.500l4 4',
  move: 'M12 3v18M3 12h18M9 6l3-3 3 3M9 18l3 3 3-3M6 9l-3 3 3 3M18 9l3 3-3 3',
  trash: 'M4 7h16M9 7V4h6v3M6 7l1 13h10l1-13',
  upload: 'M12 15V4M7 8l5-5 5 5M5 20h14',
  menu: 'M4 6h16M4 12h16M4 18h16',
  refresh: 'M20 4v5h-5M19.500 9A8 8 0 1 0 20 13',
  clock: 'M12 3a9 9 0 1 0 .1 0M12 7v5l3 2',
  theme: 'M20 14A8.500 8.500 0 1 1 10 4a7 7 0 0 0 10 10z',
  search: 'M11 4a7 7 0 1 0 .1 0M16 16l5 5',
  alert: 'M12 4l9 16H3zM12 10v4M12 17h.1',
  bell: 'M4 17h16l-2-3v-4a6 6 0 0 0-12 0v4zM10 20.500h4',
  target: 'M12 3a9 9 0 1 0 .1 0M12 7.500a4.500 4.500 0 1 0 .1 0M12 12h.1',
  check: 'M5 12l5 5 9-10',
  close: 'M6 6l12 12M18 6L6 18',
  copy: 'M9 9h11v11H9zM5 15H4V4h11v1',
  link: 'M10 14a4 4 0 0 0 6 0l3-3a4 4 0 0 0-6-6l-1 1M14 10a4 4 0 0 0-6 0l-3 3a4 4 0 0 0 6 6l1-1',
  play: 'M7 4l12 8-12 8z',
  pause: 'M8 5v14M16 5v14',
  download: 'M12 4v11M7 11l5 5 5-5M5 20h14',
  plus: 'M12 5v14M5 12h14',
  minus: 'M5 12h14',
  down: 'M6 9l6 6 6-6',
  left: 'M15 6l-6 6 6 6',
  zoomOut: 'M11 4a7 7 0 1 0 .1 0M16 16l5 5M8 11h6',
  right: 'M9 6l6 6-6 6',
  fit: 'M4 9V4h5M15 4h5v5M20 15v5h-5M9 20H4v-5',
  columns: 'M4 5h16v14H4zM9.500 5v14M14.500 5v14',
  up: 'M6 15l6-6 6 6',
  star: 'M12 3l2.800 6 6.200.8-4.600 4.400 1.200 6.300-5.600-3.100-5.600 3.100 1.200-6.300L3 9.800 9.200 9z',
  info: 'M12 3a9 9 0 1 0 .1 0M12 11v5M12 8h.1',
  lock: 'M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3',
  exit: 'M10 4H4v16h6M9 12h11M16 8l4 4-4 4',
};

export type IconName = keyof typeof paths;

export const Icon = ({ name }: { name: IconName }) => (
  <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
    <path d={paths[name]} />
  </svg>
);
